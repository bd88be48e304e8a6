// Shows the clients' history, and whether some order of the operations on a single copy of the data
// explains all answers.

import type {History, HistoryKey, Operation, Run} from './data';
import {announce, h, plain, replace, s} from './dom';
import {cross} from './part';
import {Font, LINE, oneLine} from './text';
import {capital, count, counted, list} from './words';

const LISTED = 300; // table rows added at a time
const AHEAD = 700;
const NO_KEY: HistoryKey = {name: '', total: 0, operations: [], order: [], states: [], before: '', misfit: -1, why: [], could: [], conflict: []};

export class HistoryView {
  readonly element: HTMLElement;
  private readonly scroller = h('div', {class: 'history-scroll', tabindex: 0, role: 'group', 'aria-label': 'Operations of the clients as bars; they are listed below'});
  private readonly canvas = h('div', {class: 'history-canvas'});
  private readonly names = h('div', {class: 'history-names'});
  private readonly body = h('div', {});
  private readonly about = h('div', {class: 'history-about'});
  private key: HistoryKey;
  private axis: HistoryAxis;
  private chosen: number;
  private drawn: [number, number] = [0, 0];

  constructor(
    private readonly history: History,
    private readonly run: Run | undefined, // if the history is that of a run
    private readonly onStep: (step: number) => void,
  ) {
    this.scroller.append(this.canvas);
    this.scroller.addEventListener('scroll', () => requestAnimationFrame(() => this.draw(false)), {passive: true});
    this.scroller.addEventListener('click', (event) => {
      const operation = (event.target as Element).closest('[data-operation]');
      if (operation) this.choose(Number(operation.getAttribute('data-operation')));
    });
    new ResizeObserver(() => this.draw(false)).observe(this.scroller);
    this.key = history.keys[0] ?? NO_KEY;
    this.axis = new HistoryAxis(this.key, 60);
    this.chosen = this.key.misfit;
    this.element = h('section', {class: 'history document'}, this.head(), this.body);
    this.show(this.key);
  }

  start(): void {
    this.goToMatter();
  }

  private head(): HTMLElement {
    const {history} = this;
    const pick = h('select', {'aria-label': 'Key'}, ...history.keys.map((key, index) => h('option', {value: index}, key.name || 'all', key.total > 0 && ` (${counted(key.total, 'operation')})`)));
    pick.addEventListener('change', () => this.show(history.keys[Number(pick.value)]));
    const verdicts = new Map([
      ['ok', ['outcome fine', '\u2713 Linearizable: there is an order that explains every response.']],
      ['violation', ['outcome', '\u2717 Not linearizable: no order explains every response.']],
      ['unknown', ['outcome open', '? Not decided within the limits.']],
    ]);
    const wasChecked = this.run?.invariants.some(({name, off, from}) => name.endsWith('linearizability') && !off && from > 0);
    const [classes, verdict] = verdicts.get(history.verdict) ?? ['outcome open', wasChecked ? 'No violation of linearizability was found in this run.' : 'Not checked for linearizability.'];
    return h(
      'header',
      {},
      h('h2', {}, 'What the clients saw'),
      h('p', {class: classes}, h('b', {}, verdict), history.model && ` Model: ${history.model}.`, history.file && ` File: ${history.file}.`),
      history.keys.length > 1 ? h('p', {}, h('label', {}, 'Key ', pick)) : this.key.name !== '' && h('p', {}, 'Key ', h('b', {}, this.key.name)),
    );
  }

  private show(key: HistoryKey): void {
    this.key = key;
    this.chosen = key.misfit;
    if (key.operations.length === 0) return replace(this.body, key.before !== '' && h('p', {}, 'Final state: ', key.before));
    const slot = key.operations.length > 200 ? 34 : 62;
    this.axis = new HistoryAxis(key, slot);
    this.canvas.style.width = `${this.axis.width}px`;
    this.canvas.style.height = `${this.axis.height}px`;
    const names = this.axis.lanes.map((lane) => {
      const name = h('div', {}, lane.client);
      name.style.top = `${this.axis.y(lane.first) - 12}px`;
      return name;
    });
    const state = h('div', {class: 'quiet'}, 'state');
    state.style.top = '8px';
    this.names.replaceChildren(state, ...names);
    const left = key.total - key.operations.length;
    const matter = key.misfit >= 0 && h('button', {class: 'small', click: () => this.goToMatter()}, 'Go to the relevant operations');
    replace(
      this.body,
      this.reasons(),
      left > 0 && h('p', {class: 'quiet'}, `Showing the ${count(key.operations.length)} most relevant of ${count(key.total)} operations.`),
      h('p', {class: 'history-tools'}, matter, h('span', {class: 'quiet'}, `Time runs from left to right, with one position for each call and each response. Each bar is an operation.${key.order.length > 0 ? ' The line is the longest order found; each point is where its operation takes effect.' : ''}`)),
      h('div', {class: 'history-frame'}, this.names, this.scroller),
      this.about,
      this.table(),
    );
    this.showChosen();
    this.draw(true);
  }

  private reasons(): HTMLElement | null {
    const {key} = this;
    if (key.misfit < 0) return null;
    const misfit = key.operations[key.misfit];
    return h(
      'div',
      {class: 'verdict'},
      h('h3', {}, `\u2717 This operation fits no order: ${misfit.client} ${operationText(misfit)}`),
      ...key.why.map((line) => h('p', {}, capital(line))),
      key.could.length > 0 && h('p', {}, 'It could have returned ', h('b', {}, list(key.could.slice(0, 12), 'or')), '.'),
      key.conflict.length > 0 &&
        h('p', {}, 'These contradict each other: ', ...key.conflict.slice(0, 12).flatMap((index, place) => [place > 0 ? '; ' : '', this.operationLink(index)]), '.'),
    );
  }

  private operationLink(index: number): HTMLElement {
    const operation = this.key.operations[index];
    return h('button', {class: 'link', click: () => this.choose(index, true)}, `${operation.client} ${operationText(operation)}`);
  }

  private choose(index: number, move = false): void {
    this.chosen = index;
    if (move) this.goTo(index);
    this.showChosen();
    this.draw(true);
    const operation = this.key.operations[index];
    announce(`${operation.client}: ${operationText(operation)}`);
  }

  private showChosen(): void {
    const operation = this.key.operations[this.chosen];
    if (!operation) return replace(this.about, h('p', {class: 'quiet'}, 'Click a bar to see the details of its operation.'));
    const place = this.key.order.indexOf(this.chosen);
    replace(
      this.about,
      h('h3', {}, `${operation.client}: ${operationText(operation)}`),
      h('p', {}, 'Asked in ', this.where(operation.callLine), operation.end >= 0 ? ', answered in ' : ', never answered', operation.end >= 0 && this.where(operation.endLine), '.'),
      this.key.order.length > 0 && h('p', {}, place >= 0 ? `In the order found it is number ${place + 1}; the state is then ${this.key.states[place] ?? 'unknown'}.` : 'It is not in the order found.'),
    );
  }

  private where(line: number): HTMLElement | string {
    if (this.history.lines || !this.run) return `line ${line}`;
    return h('button', {class: 'link', click: () => this.onStep(line)}, `step ${line}`);
  }

  private goToMatter(): void {
    if (this.key.misfit >= 0) this.goTo(this.key.misfit);
    this.draw(true);
  }

  private goTo(index: number): void {
    const bar = this.axis.bars[index];
    const right = Math.min(Math.max(bar.right, index === this.key.misfit ? bar.left + this.axis.misfit.width : 0), bar.left + 600);
    this.scroller.scrollLeft = Math.min((bar.left + right - this.scroller.clientWidth) / 2, bar.left - 8);
  }

  private draw(anew: boolean): void {
    const {scrollLeft, clientWidth} = this.scroller;
    const [from, to] = this.drawn;
    const {width} = this.axis;
    const inside = scrollLeft >= from + (from > 0 ? 100 : 0) && scrollLeft + clientWidth <= to - (to < width ? 100 : 0);
    if (!anew && inside) return;
    this.drawn = [Math.max(scrollLeft - AHEAD, 0), Math.min(scrollLeft + Math.max(clientWidth, 600) + AHEAD, Math.max(width, 600))];
    const svg = drawHistory(this.key, this.axis, this.drawn[0], this.drawn[1], this.chosen);
    svg.style.left = `${this.drawn[0]}px`;
    this.canvas.replaceChildren(svg);
  }

  private table(): HTMLElement {
    const {key} = this;
    const places = new Map(key.order.map((operation, place) => [operation, place + 1]));
    const body = h('tbody', {});
    const more = h('button', {class: 'more'});
    let next = 0;
    const add = (): void => {
      key.operations.slice(next, next + LISTED).forEach((operation, offset) => {
        const index = next + offset;
        body.append(
          h(
            'tr',
            {class: index === key.misfit ? 'misfit' : ''},
            h('th', {scope: 'row'}, index === key.misfit ? '\u2717 ' : '', operation.client),
            h('td', {}, operation.text),
            h('td', {}, operation.end < 0 ? 'never' : operation.answer),
            h('td', {}, this.where(operation.callLine)),
            h('td', {}, operation.end < 0 ? '' : this.where(operation.endLine)),
            h('td', {}, String(places.get(index) ?? '\u2013')),
          ),
        );
      });
      next += LISTED;
      more.textContent = `show more (${counted(key.operations.length - next, 'operation')})`;
      if (next >= key.operations.length) more.remove();
    };
    more.addEventListener('click', add);
    const titles = ['client', 'operation', 'answer', 'asked in', 'answered in', 'position in the order'];
    const table = h('table', {}, h('thead', {}, h('tr', {}, ...titles.map((title) => h('th', {scope: 'col'}, title)))), body);
    const fold = h('details', {class: 'listed'}, h('summary', {}, 'The operations as a table'), table, more);
    add();
    return fold;
  }
}

// --- The horizontal axis. Each call and return gets its own slot, in order, so that overlaps are
// visible whatever the times are.

interface Bar {
  left: number;
  right: number;
  lane: number;
  open: boolean; // never answered
}

interface Lane {
  client: string;
  first: number; // index of the lane's first row
  rows: number;
}

class HistoryAxis {
  readonly bars: Bar[] = [];
  readonly lanes: Lane[] = [];
  readonly width: number;
  readonly points: number[]; // the x at which each operation of the order takes effect
  readonly rows: number;
  readonly height: number;
  // The label of the operation that fits nowhere. It is wrapped, never cut: the axis makes room.
  readonly misfit = {lines: [] as string[], width: 0, lane: 0};

  constructor(key: HistoryKey, slot: number) {
    const {operations} = key;
    const {misfit} = this;
    if (key.misfit >= 0) {
      const font = fontOfOperation('misfit');
      misfit.lines = font.wrap(`\u2717 ${plain(operationText(operations[key.misfit]), 2000)}`, MISFIT);
      misfit.width = Math.max(...misfit.lines.map((line) => font.width(line)));
    }
    const ends: {at: number; isEnd: number; operation: number}[] = [];
    operations.forEach((operation, index) => {
      ends.push({at: operation.call, isEnd: 0, operation: index});
      if (operation.end >= 0) ends.push({at: operation.end, isEnd: 1, operation: index});
      this.bars.push({left: 0, right: 0, lane: 0, open: operation.end < 0});
    });
    // An operation that ends exactly when another begins overlaps it.
    ends.sort((a, b) => a.at - b.at || a.isEnd - b.isEnd);
    const afterMisfit = (): number => (key.misfit >= 0 ? this.bars[key.misfit].left + misfit.width + APART : 0);
    let x = slot / 2;
    for (const {isEnd, operation} of ends) {
      if (isEnd) this.bars[operation].right = x;
      else this.bars[operation].left = x;
      x = Math.max(x + slot, isEnd && operation === key.misfit ? afterMisfit() : 0);
    }
    this.width = Math.max(x + 2 * slot, afterMisfit());
    for (const bar of this.bars) if (bar.open) bar.right = this.width;
    this.rows = this.placeLanes(operations);
    this.points = this.placePoints(key.order);
    misfit.lane = this.bars[key.misfit]?.lane ?? 0;
    this.height = this.y(this.rows) - 14;
  }

  // The middle of a row's bars.
  y(row: number): number {
    const {lines, lane} = this.misfit;
    return TOP + row * LANE + 30 + (row >= lane ? Math.max(lines.length - 1, 0) * LINE : 0);
  }

  // A client with several operations at once has several rows.
  private placeLanes(operations: Operation[]): number {
    const clients = [...new Set(operations.map((one) => one.client))].sort((a, b) => a.localeCompare(b, 'en', {numeric: true}));
    let first = 0;
    for (const client of clients) {
      const ends: number[] = [];
      const own = operations.map((_, index) => index).filter((index) => operations[index].client === client);
      own.sort((a, b) => this.bars[a].left - this.bars[b].left);
      for (const index of own) {
        const bar = this.bars[index];
        let row = ends.findIndex((end) => end < bar.left);
        if (row < 0) row = ends.length;
        ends[row] = bar.right;
        bar.lane = first + row;
      }
      this.lanes.push({client, first, rows: Math.max(ends.length, 1)});
      first += Math.max(ends.length, 1);
    }
    return first;
  }

  // Places each operation's point between its call and its return, and not before the previous
  // point. Uses the middle of the possible range.
  private placePoints(order: number[]): number[] {
    const earliest: number[] = [];
    let at = -Infinity;
    for (const index of order) earliest.push((at = Math.max(at, this.bars[index].left)));
    const points: number[] = [];
    at = Infinity;
    for (let i = order.length - 1; i >= 0; --i) {
      at = Math.min(at, this.bars[order[i]].right);
      points[i] = (earliest[i] + at) / 2;
    }
    return points;
  }
}

// --- Draws operations as bars, the order as a line through them, and the states above them.

const LANE = 54;
const TOP = 46; // height of the row of states
const WIDEST = 420; // of an operation's label
const MISFIT = 260; // of a line of the label that is wrapped
const APART = 8; // between labels

const fontOfOperation = (kind: string): Font => Font.of('history-part', kind, 'operation-text');

function operationText(operation: Operation): string {
  return operation.end < 0 ? `${operation.text}, never answered` : `${operation.text} \u2192 ${operation.answer === '' ? '\u201c\u201d' : operation.answer}`;
}

function drawHistory(key: HistoryKey, axis: HistoryAxis, from: number, to: number, chosen: number): SVGSVGElement {
  const {height} = axis;
  const svg = s('svg', {class: 'history-part', width: to - from, height, viewBox: `${from} 0 ${to - from} ${height}`, 'aria-hidden': 'true'});
  for (let lane = 0; lane < axis.rows; ++lane) svg.append(s('line', {class: 'lane', x1: from, x2: to, y1: axis.y(lane), y2: axis.y(lane)}));
  drawMatter(key, axis, svg, height);
  const places = new Map(key.order.map((operation, place) => [operation, place]));
  axis.bars.forEach((bar, index) => {
    if (Math.max(bar.right, bar.left + WIDEST) < from || bar.left > to) return;
    const next = nextInLane(axis, index);
    svg.append(drawBar(key, axis, index, Math.min(next - bar.left - APART, WIDEST), index === chosen, places.has(index)));
  });
  drawOrder(key, axis, svg, from, to);
  return svg;
}

function nextInLane(axis: HistoryAxis, index: number): number {
  const bar = axis.bars[index];
  let next = axis.width;
  for (const other of axis.bars) if (other.lane === bar.lane && other.left > bar.left) next = Math.min(next, other.left);
  return next;
}

// Highlights the range that the verdict concerns.
function drawMatter(key: HistoryKey, axis: HistoryAxis, svg: SVGSVGElement, height: number): void {
  if (key.misfit < 0) return;
  const bars = [key.misfit, ...key.conflict].map((index) => axis.bars[index]).filter(Boolean);
  const left = Math.min(...bars.map((bar) => bar.left)) - 14;
  const right = Math.max(...bars.map((bar) => Math.min(bar.right, bar.left + 2000))) + 14;
  svg.prepend(s('rect', {class: 'matter', x: left, y: 2, width: right - left, height: height - 4}));
}

function drawBar(key: HistoryKey, axis: HistoryAxis, index: number, room: number, chosen: boolean, ordered: boolean): SVGElement {
  const bar = axis.bars[index];
  const operation = key.operations[index];
  const y = axis.y(bar.lane);
  const misfit = index === key.misfit;
  const kind = misfit ? 'misfit' : key.conflict.includes(index) ? 'conflict' : ordered ? '' : 'unplaced';
  const classes = ['operation', kind, chosen ? 'chosen' : ''];
  const width = Math.max(bar.right - bar.left, 4);
  const text = operationText(operation);
  const lines = misfit ? axis.misfit.lines : [fontOfOperation(kind).cut((kind === 'conflict' ? '! ' : '') + oneLine(text), room)];
  const group = s('g', {class: classes.join(' '), 'data-operation': index}, s('title', {}, `${operation.client}: ${text}`));
  group.append(
    s('rect', {class: 'bar', x: bar.left, y: y - 8, width, height: 16, rx: 3, 'stroke-dasharray': bar.open ? '4 3' : undefined}),
    ...lines.map((line, place) => s('text', {class: 'operation-text', x: bar.left, y: y - 13 - (lines.length - 1 - place) * LINE}, line)),
  );
  if (misfit) group.append(s('rect', {fill: 'url(#hatch)', x: bar.left, y: y - 8, width, height: 16, rx: 3}), cross(bar.left + Math.min(width / 2, 40), y, 6, 'cross'));
  return group;
}

function drawOrder(key: HistoryKey, axis: HistoryAxis, svg: SVGSVGElement, from: number, to: number): void {
  const line: string[] = [];
  const points: SVGElement[] = [];
  const font = Font.of('history-part', '', 'state');
  const free = [0, 0]; // where each of the two lines of states is free from
  key.order.forEach((operation, place) => {
    const x = axis.points[place];
    if (x < from - 2000 || x > to + 2000) return;
    const y = axis.y(axis.bars[operation].lane);
    line.push(`${x.toFixed(1)} ${y}`);
    const before = place > 0 ? key.states[place - 1] : key.before;
    const state = key.states[place] ?? '';
    const text = state === before ? '' : font.cut(oneLine(state), 120);
    const width = font.width(text);
    const left = Math.min(Math.max(x - width / 2, 2), axis.width - width - 2);
    // A state that finds no room is left out. A click on its operation tells it.
    const level = text === '' ? -1 : free.findIndex((edge) => edge <= left);
    points.push(s('circle', {class: 'point', cx: x, cy: y, r: 4.5}), s('line', {class: 'fall', x1: x, x2: x, y1: level === 1 ? 36 : 24, y2: y - 8}));
    if (state === before) points.push(s('circle', {class: 'same', cx: x, cy: 18, r: 1.6}));
    if (level < 0) return;
    free[level] = left + width + APART;
    points.push(s('text', {class: 'state', x: left, y: 16 + 16 * level}, text));
  });
  if (line.length > 1) svg.append(s('path', {class: 'order', d: `M${line.join('L')}`}));
  svg.append(...points);
}
