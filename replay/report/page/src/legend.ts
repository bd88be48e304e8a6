// The legend of the diagram's symbols and keyboard shortcuts.

import {dropDown} from './controls';
import {h, s} from './dom';
import {cross, marker} from './part';

function sign(...shapes: SVGElement[]): SVGSVGElement {
  const svg = s('svg', {width: 44, height: 22, 'aria-hidden': 'true'});
  svg.append(...shapes);
  return svg;
}

function line(name: string, ...more: SVGElement[]): SVGSVGElement {
  const group = s('g', {class: `message ${name}`}, s('path', {class: 'line', d: 'M3 6L33 15'}));
  group.append(...more);
  return sign(group);
}

export function legend(hasRoles: boolean, term: string): HTMLElement {
  const head = (): SVGElement => s('path', {class: 'head', d: 'M40 17l-8.5 1l2 -6.5z'});
  const roles: [SVGSVGElement, string][] = [
    [sign(s('rect', {class: 'band term1', x: 13, y: 2, width: 18, height: 18})), `leader (wide); colour: ${term}`],
    [sign(s('rect', {class: 'band term1', x: 17, y: 2, width: 9, height: 18}), s('rect', {fill: 'url(#bars)', x: 17, y: 2, width: 9, height: 18})), 'not serving, or down'],
    [sign(s('rect', {class: 'band term1', x: 17, y: 2, width: 9, height: 18}), s('rect', {fill: 'url(#dots)', x: 17, y: 2, width: 9, height: 18})), 'recovers'],
  ];
  const entries: [SVGSVGElement, string][] = [
    [sign(marker(1, 22, 11, 'replica')), 'receives a message'],
    [sign(marker(2, 22, 11, 'replica')), 'a timer fires'],
    [sign(marker(4, 22, 11, 'client')), 'a client request'],
    [sign(marker(0, 22, 12, 'replica')), 'starts'],
    [sign(marker(3, 22, 11, 'replica')), 'a disk sync completes'],
    [sign(s('path', {class: 'disk', d: 'M18 8h9v7h-9zm0 2.4h9'})), 'writes to its disk'],
    [sign(marker(1, 22, 11, 'replica guilty'), s('circle', {class: 'ring', cx: 22, cy: 11, r: 9.5})), 'the violation is detected'],
    [line('', head()), 'a message'],
    [line('held', head()), 'was held back'],
    [line('delayed', head()), 'was delayed'],
    [line('copy', head()), 'a duplicate'],
    [line('lost', cross(36, 16, 4, 'cross')), 'was lost, and where'],
    [line('open', s('circle', {class: 'line', cx: 36, cy: 16, r: 3})), 'never arrived (the run ended)'],
    [sign(s('path', {class: 'bolt', d: 'M23 4l-5 8h4l-2 6l6 -8h-4z'})), 'clock, restart, other fault'],
    ...(hasRoles ? roles : []),
    [sign(s('rect', {fill: 'url(#hatch)', x: 6, y: 2, width: 32, height: 18})), 'an ongoing fault'],
  ];
  return dropDown(
    'legend menu',
    h('summary', {}, 'Legend'),
    h(
      'div',
      {class: 'menu-items wide'},
      h('ul', {class: 'signs'}, ...entries.map(([svg, text]) => h('li', {}, svg, text))),
      h(
        'dl',
        {class: 'keys'},
        ...[
          ['\u2191 \u2193', 'previous or next step'],
          ['\u2190 \u2192', 'previous or next step of the same node'],
          ['Enter', 'go to the step that sent the message'],
          ['Home, End', 'first or last step'],
          ['g', 'the step of the violation'],
          ['w', 'show only the causes of the step'],
          ['t', 'switch between rows and time'],
        ].map(([key, does]) => h('div', {}, h('dt', {}, h('kbd', {}, key)), h('dd', {}, does))),
      ),
    ),
  );
}
