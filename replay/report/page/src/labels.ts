// What the diagram's labels say and where they stand. No label covers another or leaves the drawing.
//
// A step's label has the line of its row to itself. All other labels float: each takes the free
// place that is nearest to what it names, in the first of its wordings for which there is one.

import type {Drawing, PlacedSpan} from './layout';
import {ROWS_OF_PART, spanName, spanWidth} from './layout';
import {upper} from './run';
import type {Piece} from './text';
import {Font, LINE, oneLine} from './text';
import {isLost, shortName, time} from './words';

interface Box {
  left: number;
  right: number;
  y: number; // the middle of its line
}

export interface Label extends Box {
  style: string; // CSS classes
  pieces: Piece[];
  whole?: string; // the full text, if it was shortened
  step?: number;
  message?: number;
  leader?: {x: number; y: number}; // the point that it names, if it stands apart from that
}

// A label that has no place yet.
interface Wish {
  style: string;
  wordings: string[]; // the fullest first
  x: number;
  y: number;
  side: number; // 1: rather to the right of x; -1: to the left
  gap: number; // between x and the text
  message?: number;
}

const APART = 6; // pixels between the labels of a line
const BESIDE = 14; // between a step's marker and its label
const WIDEST = 360; // of a floating label
const FARTHEST = 150; // from what it names
const LINES = [0, 1, -1, 2, -2, 3, -3]; // that a floating label tries, counted from its own

const fontOf = (style: string, piece = ''): Font => Font.of('part', '', style, piece);

function widthOf(style: string, pieces: Piece[]): number {
  return pieces.reduce((sum, [piece, words]) => sum + fontOf(style, piece).width(words), 0);
}

export class Labels {
  private readonly ofSteps = new Map<number, Label[]>(); // by part
  private readonly floating = new Map<number, Label[]>();
  private readonly left: number;
  private readonly right: number;

  constructor(private readonly drawing: Drawing) {
    const {lanes, model} = drawing;
    this.left = lanes.left + 4;
    this.right = lanes.width - 8 - fontOf('number').width('0') * String(model.length).length - APART;
  }

  // The labels of a part. That of the chosen message is placed last, so that choosing moves no other.
  of(part: number, chosen: number): Label[] {
    const labels = [...this.stepLabels(part), ...this.floatingLabels(part)];
    const wish = chosen >= 0 ? chosenWish(this.drawing, chosen) : null;
    if (!wish || wish.y < this.drawing.top(part) || wish.y >= this.drawing.bottom(part)) return labels;
    const others = this.around(part).flatMap((one) => this.floatingLabels(one));
    const label = this.place(wish, [...this.fixed(part), ...others]);
    return label ? [...labels, label] : labels;
  }

  private around(part: number): number[] {
    return [part - 1, part, part + 1].filter((one) => one >= 0 && one < this.drawing.parts);
  }

  private rows(part: number): number[] {
    const first = part * ROWS_OF_PART;
    return Array.from({length: Math.min(ROWS_OF_PART, this.drawing.axis.rows - first)}, (_, i) => first + i);
  }

  private stepLabels(part: number): Label[] {
    let labels = this.ofSteps.get(part);
    if (!labels) this.ofSteps.set(part, (labels = this.rows(part).flatMap((row) => this.placeRow(row))));
    return labels;
  }

  // The input's name goes opposite the incoming arrow and the outcome to the right, where they fit.
  private placeRow(row: number): Label[] {
    const {axis, lanes, model} = this.drawing;
    const {steps, messages} = model.run;
    const step = axis.steps[row];
    const x = lanes.x(model.nodeOf(step));
    const guilty = step === model.guilty();
    const style = guilty ? 'label step guilty' : 'label step';
    const start = x + BESIDE + (guilty ? 4 : 0);
    const end = x - BESIDE - (steps.wrote?.[step - 1] ? 7 : guilty ? 4 : 0);

    const name = inputOf(this.drawing, step);
    const outcome = outcomeOf(this.drawing, step);
    const both: Piece[] = outcome.length > 0 ? [...name, ['', '  '], ...outcome] : name;
    const message = steps.message[step - 1];
    const fromRight = message >= 0 && lanes.shows(messages.from[message]) && lanes.x(messages.from[message]) > x;
    type Sides = [left: Piece[], right: Piece[]];
    const ways: Sides[] = [[[], both], [both, []], [outcome, name]];
    ways.splice(fromRight ? 0 : 1, 0, [name, outcome]);
    const excess = ([left, right]: Sides): number =>
      Math.max(widthOf(style, left) - (end - this.left), 0) + Math.max(widthOf(style, right) - (this.right - start), 0);
    const sides = ways.find((way) => excess(way) === 0) ?? ways.reduce((best, way) => (excess(way) < excess(best) ? way : best));

    return sides.flatMap((all, side) => {
      if (all.length === 0) return [];
      const room = side === 0 ? end - this.left : this.right - start;
      const cut = widthOf(style, all) > room;
      const pieces = cut ? shortened(style, all, room) : all;
      const width = widthOf(style, pieces);
      const left = side === 0 ? end - width : start;
      const whole = cut ? all.map(([, words]) => words).join('') : undefined;
      return [{style, pieces, whole, step, left, right: left + width, y: axis.y[row]}];
    });
  }

  // What floating labels keep clear of, in a part and its neighbours: markers and labels of steps.
  private fixed(part: number): Box[] {
    const {drawing} = this;
    const {axis, lanes, model} = drawing;
    const boxes: Box[] = [];
    const mark = (x: number, y: number, radius: number): void => void boxes.push({left: x - radius, right: x + radius, y});
    for (const one of this.around(part)) {
      boxes.push(...this.stepLabels(one));
      for (const row of this.rows(one)) {
        const step = axis.steps[row];
        const x = lanes.x(model.nodeOf(step));
        mark(x, axis.y[row], 7);
        if (model.run.steps.wrote?.[step - 1]) mark(x - 13, axis.y[row], 2);
      }
      for (const {moment, y} of drawing.momentsOf(one)) if (moment.node >= 0) mark(lanes.x(moment.node), y, 6);
      for (const message of drawing.messagesOf(one)) if (isLost(model.run.messages.fate[message])) mark(...drawing.end(message), 3);
    }
    return boxes;
  }

  // Parts are drawn in any order, and labels reach over their edges. Odd parts yield to even ones,
  // so a part depends on its neighbours only, and looks the same whenever it is drawn.
  private floatingLabels(part: number): Label[] {
    const known = this.floating.get(part);
    if (known) return known;
    const {drawing} = this;
    const wishes = [...momentWishes(drawing, part), ...spanWishes(drawing, part), ...termWishes(drawing, part), ...messageWishes(drawing, part)];
    const labels: Label[] = [];
    const taken = this.fixed(part);
    if (part % 2 === 1) for (const other of this.around(part)) if (other !== part) taken.push(...this.floatingLabels(other));
    for (const wish of wishes) {
      const label = this.place(wish, taken);
      if (!label) continue;
      labels.push(label);
      taken.push(label);
    }
    this.floating.set(part, labels);
    return labels;
  }

  // Null if all places near it are taken.
  private place(wish: Wish, taken: Box[]): Label | null {
    const {axis, floor} = this.drawing;
    const {style, x, side, gap, message} = wish;
    // Lines are counted from a row, so that one fits between two rows.
    const row = axis.y[Math.min(axis.rowAt(wish.y), axis.rows - 1)] ?? 0;
    const own = row + Math.round((wish.y - row) / LINE) * LINE;
    const lines = LINES.map((line) => own + line * LINE)
      .filter((y) => y >= LINE / 2 && y + LINE / 2 <= floor)
      .map((y) => ({y, free: this.freeIn(y, taken)}));
    const font = fontOf(style);
    for (const wording of wish.wordings) {
      const words = font.cut(oneLine(wording), Math.min(WIDEST, this.right - this.left));
      const width = font.width(words);
      let best: Box | null = null;
      let least = FARTHEST;
      for (const {y, free} of lines) {
        for (const [from, to] of free) {
          if (to - from < width) continue;
          for (const way of [side, -side]) {
            const wanted = way > 0 ? x + gap : x - gap - width;
            const left = Math.min(Math.max(wanted, from), to - width);
            // A label in another line is more easily taken for that of something else.
            const cost = Math.abs(left - wanted) + 2.5 * Math.abs(y - own) + (way === side ? 0 : 20);
            if (cost >= least) continue;
            least = cost;
            best = {left, right: left + width, y};
          }
        }
      }
      if (!best) continue;
      const apart = Math.abs(best.y - wish.y) > 1.5 * LINE || Math.max(best.left - x, x - best.right) > gap + 16;
      const whole = words === wish.wordings[0] ? undefined : wish.wordings[0];
      return {...best, style, pieces: [['', words]], whole, message, leader: apart ? {x, y: wish.y} : undefined};
    }
    return null;
  }

  // The stretches of the line at `y` that nothing takes.
  private freeIn(y: number, taken: Box[]): [number, number][] {
    const free: [number, number][] = [];
    let from = this.left;
    for (const box of taken.filter((one) => Math.abs(one.y - y) < LINE - 0.01).sort((a, b) => a.left - b.left)) {
      free.push([from, Math.min(box.left - APART, this.right)]);
      from = Math.max(from, box.right + APART);
    }
    return [...free, [from, this.right]];
  }
}

// Cuts the widest pieces first, so that a long operation does not push out what follows it.
function shortened(style: string, pieces: Piece[], room: number): Piece[] {
  const widths = pieces.map((piece) => widthOf(style, [piece])).sort((a, b) => a - b);
  let share = room;
  for (let i = 0; i < widths.length; ++i) {
    share = room / (widths.length - i);
    if (widths[i] > share) break;
    room -= widths[i];
  }
  return pieces.map(([piece, words]) => [piece, fontOf(style, piece).cut(words, share)]);
}

// --- What labels say.

function inputOf({model, texts, signs}: Drawing, step: number): Piece[] {
  const pieces: Piece[] = [];
  const input = model.run.steps.input[step - 1];
  const message = model.run.steps.message[step - 1];
  if (signs.has(step)) pieces.push(['only', signs.get(step) === 'only' ? '\u2260 ' : '\u2248 ']);
  const told = model.told.get(step);
  if (told) return [...pieces, ['said', oneLine(told)]];
  const said = texts.get(step);
  if (said) pieces.push(['said', oneLine(said)]);
  else if (input === 0) pieces.push(['quiet', 'boot']);
  else if (input === 3) pieces.push(['quiet', 'sync done']);
  else pieces.push(['name', oneLine(message >= 0 ? model.messageName(message) : shortName(model.name(step)))]);
  return pieces;
}

function outcomeOf(drawing: Drawing, step: number): Piece[] {
  const pieces: Piece[] = [];
  const done = drawing.model.committedBy(step);
  if (done) pieces.push(['commit', `\u2713 ${done}`]);
  const lost = drawing.model.lostBy(step);
  if (lost) pieces.push(['loss', `${done ? ' ' : ''}\u2702 ${lost}`]);
  return pieces;
}

function momentWishes(drawing: Drawing, part: number): Wish[] {
  const {lanes} = drawing;
  return drawing.momentsOf(part).map(({moment, y}) => {
    const [x, gap] = moment.node >= 0 ? [lanes.x(moment.node), BESIDE] : [lanes.left, 4];
    return {style: 'label moment', wordings: [moment.text, moment.text.replace(/;.*| \(clock jump.*/, ''), moment.kind.replace('early-timer', 'fires early')], x, y, side: 1, gap};
  });
}

function spanWishes(drawing: Drawing, part: number): Wish[] {
  const [top, bottom] = [drawing.top(part), drawing.bottom(part)];
  return drawing.spans
    .filter((placed) => placed.top >= top && placed.top < bottom)
    .map((placed) => {
      const [span] = placed.spans;
      const wish = {style: 'label fault', y: placed.top, side: 1};
      if (span.node >= 0) return {...wish, wordings: [spanName(span)], x: drawing.lanes.x(span.node), gap: spanWidth(span) / 2 + 3};
      const x = placed.spans.reduce((least, {from, to}) => Math.min(least, drawing.lanes.x(from), drawing.lanes.x(to)), Infinity);
      return {...wish, wordings: [linksName(drawing, placed), spanName(span)], x: x + 12, gap: 2};
    });
}

function linksName({model}: Drawing, {spans}: PlacedSpan): string {
  const groups = spans[0].kind === 'cut' ? model.partition(spans) : null;
  if (groups) return `partition ${groups.map((group) => group.map((node) => model.names[node]).join(' ')).join(' | ')}`;
  if (spans.length > 3) return `${spanName(spans[0])}: ${spans.length} links`;
  return `${spanName(spans[0])} ${spans.map((span) => `${model.names[span.from]}->${model.names[span.to]}`).join(', ')}`;
}

// Where hidden steps begin several terms in one row, the last of them is named.
function termWishes(drawing: Drawing, part: number): Wish[] {
  const {axis, lanes, model} = drawing;
  if (model.ofBinaries) return [];
  const wishes: Wish[] = [];
  for (const node of lanes.nodes.filter((one) => model.isReplica(one))) {
    const bands = model.bands[node];
    const epochs = bands.some((band) => band.epoch !== bands[0].epoch);
    for (let i = upper(bands.length, (j) => axis.yOfStep(bands[j].step) < drawing.top(part)); i < bands.length; ) {
      const y = axis.yOfStep(bands[i].step);
      if (y >= drawing.bottom(part)) break;
      const before = bands[i - 1];
      i = upper(bands.length, (j) => axis.yOfStep(bands[j].step) <= y);
      const {term, epoch} = bands[i - 1];
      if (before && before.term === term && before.epoch === epoch) continue;
      wishes.push({style: 'label term', wordings: [`${epochs ? `epoch ${epoch} ` : ''}${model.run.names.term} ${term}`], x: lanes.x(node), y, side: -1, gap: BESIDE});
    }
  }
  return wishes;
}

const LOSS = ['', 'dropped', 'cut', 'receiver down', 'connection broke'];

// The messages that one step loses to one side share a label, beyond the last of their crosses.
function messageWishes(drawing: Drawing, part: number): Wish[] {
  const {axis, model} = drawing;
  const {messages} = model.run;
  const losses = new Map<number, number[]>();
  const late: Wish[] = [];
  for (const message of drawing.messagesOf(part)) {
    // An arrow may cross several parts. That of the last step on it has the label.
    const row = Math.min(axis.row(messages.received[message] || messages.sentIn[message]), axis.rows - 1);
    if (Math.floor(row / ROWS_OF_PART) !== part) continue;
    const way = drawing.way(message);
    if (isLost(messages.fate[message])) {
      const key = messages.sentIn[message] * way;
      losses.set(key, [...(losses.get(key) ?? []), message]);
    } else if (messages.fate[message] === 0 && (model.isLate(message) || messages.copy[message])) {
      const words = messages.copy[message] ? 'duplicate' : model.manual ? 'late' : `${messages.held[message] ? 'held' : 'late'} ${time(model.late(message))}`;
      const [x, y] = drawing.end(message);
      late.push({style: 'label quiet', wordings: [words], x, y, side: -way, gap: 8, message});
    } else if (messages.fate[message] !== 0 && messages.key[message] !== '') {
      const [x, y] = drawing.end(message);
      late.push({style: 'label lost', wordings: [`${model.messageName(message)} never arrives`], x, y, side: way, gap: 9, message});
    }
  }
  const lost = [...losses.values()].map((group): Wish => {
    const side = drawing.way(group[0]);
    group.sort((a, b) => (drawing.end(a)[0] - drawing.end(b)[0]) * side);
    const message = group[group.length - 1];
    const [x, y] = drawing.end(message);
    const each = (words: (one: number) => string): string => [...new Set(group.map(words))].join(', ');
    const reasons = each((one) => LOSS[messages.fate[one]]);
    const full = each((one) => `${model.messageName(one)} ${LOSS[messages.fate[one]]}`);
    const brief = group.length > 1 ? `${group.length} lost: ${reasons}` : reasons;
    return {style: 'label lost', wordings: group.length > 1 && full.length > 60 ? [brief] : [full, brief], x, y, side, gap: 9, message};
  });
  return [...lost, ...late];
}

function chosenWish(drawing: Drawing, message: number): Wish | null {
  const {messages} = drawing.model.run;
  if (isLost(messages.fate[message]) || !drawing.filter.message(message)) return null;
  const [endX, endY] = drawing.end(message);
  // An arrow that arrives is named at its middle, any other at its end.
  const arrives = messages.fate[message] === 0;
  const x = arrives ? (drawing.lanes.x(messages.from[message]) + endX) / 2 : endX;
  const y = arrives ? (drawing.reach(message)[0] + endY) / 2 : endY;
  return {style: 'label', wordings: [drawing.model.messageName(message)], x, y, side: drawing.way(message), gap: 8, message};
}
