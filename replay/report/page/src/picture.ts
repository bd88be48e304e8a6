// Sanitizes an SVG preview that the command drew. The SVG is parsed outside the page, and only
// shapes and text with allowed attributes are copied.

import {plain} from './dom';

const ELEMENTS = new Set(['svg', 'g', 'path', 'line', 'rect', 'circle', 'ellipse', 'polyline', 'polygon', 'text', 'tspan', 'title', 'desc']);
const ATTRIBUTES = new Set([
  'viewBox', 'width', 'height', 'x', 'y', 'x1', 'y1', 'x2', 'y2', 'cx', 'cy', 'r', 'rx', 'ry', 'd', 'points', 'dx', 'dy',
  'fill', 'stroke', 'stroke-width', 'stroke-dasharray', 'stroke-linecap', 'stroke-linejoin', 'opacity', 'fill-opacity', 'stroke-opacity',
  'font-size', 'font-weight', 'font-family', 'font-style', 'text-anchor', 'transform',
]);
// Attribute values must hold no references, not even to the page itself.
const VALUE = /^[\w\s.,#%()+\-']*$/;
// The command never draws these constructs, so a picture with any of them is rejected.
const REFUSED = /<(script|style|!|\?)|\s(on\w+|style|href|xlink:href)\s*=/i;
// Size attributes. They are dropped unless non-negative numbers, because a browser would complain.
const SIZE = /^(width|height|r|rx|ry)$/;
const SVG = 'http://www.w3.org/2000/svg';
const MOST = 5000; // elements

export function picture(text: string, label: string): SVGElement | null {
  if (text === '' || text.length > 500_000 || REFUSED.test(text)) return null;
  const parsed = new DOMParser().parseFromString(text, 'image/svg+xml');
  const root = parsed.documentElement;
  if (root.namespaceURI !== SVG || root.localName !== 'svg') return null;
  let left = MOST;
  const copy = (from: Element): SVGElement | null => {
    if (--left < 0 || from.namespaceURI !== SVG || !ELEMENTS.has(from.localName)) return null;
    const to = document.createElementNS(SVG, from.localName);
    for (const {name, value} of from.attributes) {
      if (SIZE.test(name) && !/^[\d.]/.test(value)) continue;
      if (ATTRIBUTES.has(name) && VALUE.test(value) && !/url/i.test(value)) to.setAttribute(name, value);
    }
    for (const child of from.childNodes) {
      if (child.nodeType === Node.TEXT_NODE) to.append(plain(child.textContent ?? ''));
      else if (child.nodeType === Node.ELEMENT_NODE) to.append(...[copy(child as Element)].filter((one): one is SVGElement => one !== null));
    }
    return to as SVGElement;
  };
  const svg = copy(root);
  if (!svg) return null;
  svg.setAttribute('role', 'img');
  svg.setAttribute('aria-label', plain(label));
  return svg;
}
