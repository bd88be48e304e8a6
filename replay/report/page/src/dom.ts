// Creates DOM elements safely: a string always becomes text (see shown()), never markup.

import {counted} from './words';

type Child = Node | string | number | null | undefined | false;
type Attributes = Record<string, string | number | boolean | undefined | ((event: Event) => void)>;

function fill(element: Element, attributes: Attributes, children: Child[], text: (text: string) => Node): void {
  for (const [name, value] of Object.entries(attributes)) {
    if (value === undefined || value === false) continue;
    if (typeof value === 'function') element.addEventListener(name, value);
    else element.setAttribute(name, value === true ? '' : plain(String(value), 2000));
  }
  for (const child of children) {
    if (child === null || child === undefined || child === false) continue;
    element.append(child instanceof Node ? child : text(String(child)));
  }
}

export function h<K extends keyof HTMLElementTagNameMap>(tag: K, attributes: Attributes = {}, ...children: Child[]): HTMLElementTagNameMap[K] {
  const element = document.createElement(tag);
  if (tag === 'button') element.setAttribute('type', 'button');
  fill(element, attributes, children, shown);
  return element;
}

export function s<K extends keyof SVGElementTagNameMap>(tag: K, attributes: Attributes = {}, ...children: Child[]): SVGElementTagNameMap[K] {
  const element = document.createElementNS('http://www.w3.org/2000/svg', tag);
  fill(element, attributes, children, (text) => document.createTextNode(plain(text, 400)));
  return element;
}

export function replace(element: Element, ...children: Child[]): void {
  element.replaceChildren();
  fill(element, {}, children, shown);
}

// announce() sends text to a screen reader through this live region.
let region: HTMLElement | null = null;
export function announce(text: string): void {
  if (!region) {
    region = h('div', {class: 'unseen', role: 'status', 'aria-live': 'polite'});
    document.body.append(region);
  }
  region.textContent = plain(text);
}

// --- Untrusted text. The code under test produces a report's text, so it may contain anything.
// Characters that are invisible or reorder their neighbours are shown as code points.

// Control characters, formatting characters (bidirectional ones too), halves of surrogate pairs and
// separators of lines, but not newline and tab.
const HIDDEN = /(?![\n\t])[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]/gu;
const RIGHT_TO_LEFT = /[\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufefc]|[\u{10800}-\u{10fff}\u{1e800}-\u{1efff}]/u;

function named(character: string): string {
  const code = character.codePointAt(0) as number;
  return '\u27e8U+' + code.toString(16).toUpperCase().padStart(4, '0') + '\u27e9';
}

// Truncates and escapes text for attributes and drawings, which cannot have a "show more" button.
export function plain(text: string, most = 300): string {
  const cut = text.length > most ? text.slice(0, most) + '\u2026' : text;
  return cut.replace(HIDDEN, named);
}

function piece(text: string): Node {
  const fragment = document.createDocumentFragment();
  let end = 0;
  for (const match of text.matchAll(HIDDEN)) {
    const at = match.index as number;
    fragment.append(text.slice(end, at));
    const shown = document.createElement('span');
    shown.className = 'hidden-character';
    shown.textContent = named(match[0]);
    fragment.append(shown);
    end = at + match[0].length;
  }
  fragment.append(text.slice(end));
  if (!RIGHT_TO_LEFT.test(text)) return fragment;
  const isolated = document.createElement('bdi');
  isolated.append(fragment);
  return isolated;
}

// Shows the first `most` characters, and a button that shows more.
export function shown(text: string, most = 400): Node {
  if (text.length <= most * 1.2) return piece(text);
  const fragment = document.createDocumentFragment();
  const rest = document.createElement('button');
  let end = 0;
  const more = (length: number): void => {
    rest.before(piece(text.slice(end, end + length)));
    end += length;
    const left = text.length - end;
    rest.textContent = `show more (${counted(left, 'character')})`;
    if (left <= 0) rest.remove();
  };
  rest.type = 'button';
  rest.className = 'more';
  rest.addEventListener('click', (event) => {
    event.stopPropagation();
    more(20_000);
  });
  fragment.append(rest);
  more(most);
  return fragment;
}
