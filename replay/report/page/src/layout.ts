// The diagram's layout: which steps and messages are shown, and their coordinates.

import type {Moment, Span} from './data';
import {RunModel, upper} from './run';
import {Font, LINE, oneLine} from './text';
import {isLost, kind} from './words';

// --- The vertical axis: one row for each step, or scaled by virtual time.

export const ROW = 2 * LINE; // a line of labels fits between two rows
const LEAST = LINE; // smallest gap in pixels, so that simultaneous steps stay apart
const MOST = 150; // largest gap in pixels; longer gaps are shortened

export class Axis {
  height: number;
  readonly breaks = new Set<number>(); // rows before which a gap was cut short

  private constructor(
    readonly model: RunModel,
    readonly steps: number[],
    readonly y: Float64Array,
  ) {
    this.height = (y.length > 0 ? y[y.length - 1] : 0) + 2 * ROW;
  }

  static rows(model: RunModel, steps: number[]): Axis {
    return new Axis(model, steps, Float64Array.from(steps, (_, row) => (row + 1) * ROW));
  }

  // An axis that shares its rows with another run.
  static aligned(model: RunModel, rows: number[], all: number): Axis {
    const steps = rows.map((_, index) => index + 1);
    const axis = new Axis(model, steps, Float64Array.from(rows, (row) => (row + 1) * ROW));
    axis.height = (all + 2) * ROW;
    return axis;
  }

  // An axis scaled by time, with each gap clamped between LEAST and MOST.
  static time(model: RunModel, steps: number[], zoom: number): Axis {
    const gaps: number[] = [];
    for (let i = 1; i < steps.length; ++i) gaps.push(model.at(steps[i]) - model.at(steps[i - 1]));
    const sorted = gaps.filter((gap) => gap > 0).sort((a, b) => a - b);
    const middle = sorted[Math.floor(sorted.length * 0.75)] ?? 1;
    const perPixel = Math.max(middle / (50 * zoom), 1e-3);
    const y = new Float64Array(steps.length);
    const axis = new Axis(model, steps, y);
    let at = ROW;
    for (let i = 0; i < steps.length; ++i) {
      if (i > 0) {
        const wanted = gaps[i - 1] / perPixel;
        if (wanted > MOST) axis.breaks.add(i);
        at += Math.min(Math.max(wanted, LEAST), MOST);
      }
      y[i] = at;
    }
    axis.height = at + 2 * ROW;
    return axis;
  }

  get rows(): number {
    return this.steps.length;
  }

  // The row of a step. For a hidden step, the row of the next shown step.
  row(step: number): number {
    return upper(this.steps.length, (i) => this.steps[i] < step);
  }

  yOfStep(step: number): number {
    const row = this.row(step);
    if (row < this.rows) return this.y[row];
    return this.height - ROW;
  }

  yOfTime(at: number): number {
    const next = upper(this.rows, (i) => this.model.at(this.steps[i]) <= at);
    const before = next > 0 ? this.y[next - 1] : 0;
    const after = next < this.rows ? this.y[next] : this.height;
    const t0 = next > 0 ? this.model.at(this.steps[next - 1]) : 0;
    const t1 = next < this.rows ? this.model.at(this.steps[next]) : t0 + 1;
    const part = t1 > t0 ? Math.min(Math.max((at - t0) / (t1 - t0), 0.25), 0.75) : 0.5;
    return before + (after - before) * part;
  }

  // The first row at or below `y`.
  rowAt(y: number): number {
    return upper(this.rows, (i) => this.y[i] < y);
  }
}

// --- Which steps and messages are shown.

export class Filter {
  readonly nodes = new Set<number>(); // hidden
  readonly types = new Set<number>(); // hidden
  why: Uint8Array | null = null; // if set, only the flagged steps are shown

  constructor(private readonly model: RunModel) {}

  step(step: number): boolean {
    if (this.why && !this.why[step]) return false;
    if (this.nodes.has(this.model.nodeOf(step))) return false;
    const message = this.model.run.steps.message[step - 1];
    return message < 0 || !this.types.has(this.model.run.messages.type[message]);
  }

  // A lost message causes no step, but its loss may matter. It is shown if its sending step is.
  message(message: number): boolean {
    const {messages} = this.model.run;
    if (this.types.has(messages.type[message])) return false;
    if (this.nodes.has(messages.from[message]) || this.nodes.has(messages.to[message])) return false;
    if (!this.why) return true;
    const step = messages.received[message] || messages.sentIn[message];
    return this.why[step] === 1;
  }

  steps(): number[] {
    const result: number[] = [];
    for (let step = 1; step <= this.model.length; ++step) if (this.step(step)) result.push(step);
    return result;
  }
}

// --- The horizontal positions of the nodes.

const TIME = 72;
// Space for the labels beside the outermost lanes.
const BEFORE = 124;
const BEHIND = 150;

export class Lanes {
  readonly nodes: number[];
  readonly spacing: number;
  readonly width: number;
  readonly left: number; // where the lanes begin; times and notes are left of it

  constructor(model: RunModel, filter: Filter, room: number, readonly notes: number, closest = 0) {
    this.nodes = model.names.map((_, node) => node).filter((node) => !filter.nodes.has(node));
    this.left = TIME + notes;
    const gaps = Math.max(this.nodes.length - 1, 1);
    const least = closest || (gaps > 7 ? 84 : 96);
    this.spacing = Math.min(Math.max((room - this.left - BEFORE - BEHIND) / gaps, least), 200);
    this.width = Math.max(this.left + BEFORE + this.spacing * (this.nodes.length - 1) + BEHIND, room);
  }

  x(node: number): number {
    return this.left + BEFORE + this.nodes.indexOf(node) * this.spacing;
  }

  shows(node: number): boolean {
    return this.nodes.includes(node);
  }
}

// --- Margin notes: those of the scenario's author, as close as possible to where their steps took effect.

export interface Note {
  text: string;
  whole: string; // with the notes that were folded into it
  y: number; // the y of the event that the note describes
  top: number;
  height: number;
  step: number;
  fault: boolean;
}

export const NOTES_WIDTH = 176;
// As in the style sheet, where a note has the font of the diagram's text.
const NOTE_LINE = 15;
const NOTE_WIDTH = 158;
const MAX_DRIFT = 2 * ROW; // between a note and its step

export function notesOf(model: RunModel, axis: Axis): Note[] {
  const notes = (model.run.scenario?.steps ?? []).map(({note, step, fault}): Note => {
    const y = axis.yOfStep(step);
    return {text: oneLine(note), whole: oneLine(note), y, top: y, height: 0, step, fault};
  });
  notes.sort((a, b) => a.y - b.y);
  const font = Font.of('part', '', '');
  const height = (text: string): number => font.wrap(text, NOTE_WIDTH - 1).length * NOTE_LINE;
  const shown: Note[] = [];
  let folded = 0; // into the last shown note
  let own = '';
  for (const note of notes) {
    const above = shown.at(-1);
    note.top = Math.max(note.y - NOTE_LINE / 2 - 2, above ? above.top + above.height + 8 : 0);
    if (above && note.top - note.y > MAX_DRIFT) {
      above.text = `${own} (+${++folded} more)`;
      above.whole += `\n${note.whole}`;
      above.height = height(above.text);
    } else {
      [folded, own, note.height] = [0, note.text, height(note.text)];
      shown.push(note);
    }
  }
  return shown;
}

// --- The layout that stays fixed during scrolling: all positions, and the messages that cross each
// part. A part is a range of rows that is drawn when it comes into view.

export const ROWS_OF_PART = 24;
const PASSING = 60; // at most this many long messages are drawn passing through a part

export interface PlacedSpan {
  spans: Span[]; // of one kind, at one time
  top: number;
  bottom: number;
}

// Omits a long amount, which the story shows.
export function spanName(span: Span): string {
  return span.amount && span.amount.length < 12 ? `${kind(span.kind)} ${span.amount}` : kind(span.kind);
}

// The width of a node's span.
export const spanWidth = (span: Span): number => (span.kind === 'down' ? 22 : 30);

export class Drawing {
  readonly parts: number;
  readonly spans: PlacedSpan[];
  readonly showsViolation: boolean;
  readonly floor: number; // where labels end; the violation's text stands below
  private readonly moments: {moment: Moment; y: number}[];
  private readonly crossing: number[][] = [];
  private readonly long: number[] = []; // messages that cross many parts

  constructor(
    readonly model: RunModel,
    readonly axis: Axis,
    readonly lanes: Lanes,
    readonly filter: Filter,
    readonly texts: Map<number, string>, // the clients' operations and answers, by step
    readonly signs: Map<number, string> = new Map(), // CSS classes, by step
  ) {
    this.parts = Math.max(Math.ceil(axis.rows / ROWS_OF_PART), 1);
    for (let part = 0; part < this.parts; ++part) this.crossing.push([]);
    this.placeMessages();
    this.spans = this.placeSpans();
    this.moments = this.placeMoments();
    // A run that ended its process lacks the guilty step.
    const guilty = Math.min(model.guilty(), model.length);
    this.showsViolation = guilty > 0 && axis.steps[axis.row(guilty)] === guilty;
    this.floor = this.showsViolation ? axis.y[axis.rows - 1] + 1.5 * LINE : axis.height;
  }

  top(part: number): number {
    const row = part * ROWS_OF_PART;
    return row === 0 ? 0 : this.axis.y[row] - ROW / 2;
  }
  bottom(part: number): number {
    return part + 1 < this.parts ? this.top(part + 1) : this.axis.height;
  }
  partAt(y: number): number {
    const row = this.axis.rowAt(y);
    let part = Math.min(Math.floor(row / ROWS_OF_PART), this.parts - 1);
    while (part > 0 && this.top(part) > y) --part;
    return Math.max(part, 0);
  }

  // The messages to draw in a part, including those that only pass through it.
  messagesOf(part: number): number[] {
    const top = this.top(part);
    const bottom = this.bottom(part);
    const passing: number[] = [];
    let through = 0;
    for (const message of this.long) {
      const [from, to] = this.reach(message);
      if (from >= bottom || to <= top) continue;
      if (from < top && to >= bottom && ++through > PASSING) continue;
      passing.push(message);
    }
    return [...this.crossing[part], ...passing];
  }

  momentsOf(part: number): {moment: Moment; y: number}[] {
    const top = this.top(part);
    const bottom = this.bottom(part);
    return this.moments.filter(({y}) => y >= top && y < bottom);
  }

  // The y of the start and of the end of a message's arrow.
  reach(message: number): [number, number] {
    const {messages} = this.model.run;
    const start = this.axis.yOfStep(messages.sentIn[message]);
    const received = messages.received[message];
    return [start, received > 0 ? this.axis.yOfStep(received) : start + (isLost(messages.fate[message]) ? LINE : 0.7 * ROW)];
  }

  // 1 for a message that goes to the right, -1 for one that goes to the left.
  way(message: number): number {
    const {from, to} = this.model.run.messages;
    return to[message] < from[message] ? -1 : 1;
  }

  // The point at which a message's arrow ends: at the receiver's marker, or partway.
  end(message: number): [x: number, y: number] {
    const {lanes} = this;
    const {messages} = this.model.run;
    const fate = messages.fate[message];
    const [startY, endY] = this.reach(message);
    const from = lanes.x(messages.from[message]);
    const to = lanes.x(messages.to[message]);
    if (fate !== 0 || to === from) return [to - this.way(message) * (fate === 0 ? 7 : fate === 3 ? 13 : lanes.spacing * 0.42), endY];
    // The arrow's head touches the marker, along the arrow.
    const length = Math.hypot(to - from, endY - startY);
    return [to - ((to - from) / length) * 7, endY - ((endY - startY) / length) * 7];
  }

  private yAfter(step: number): number {
    const row = this.axis.row(step + 1);
    const {y, rows, height} = this.axis;
    if (rows === 0) return height / 2;
    if (row === 0) return y[0] - ROW / 2;
    return row < rows ? (y[row - 1] + y[row]) / 2 : y[rows - 1] + ROW / 2;
  }

  // A node's moments after the same step share one label.
  private placeMoments(): {moment: Moment; y: number}[] {
    const placed = new Map<string, {moment: Moment; y: number}>();
    for (const moment of this.model.run.moments) {
      if (['deliver', 'fire', 'invoke', 'release'].includes(moment.kind)) continue;
      if (moment.node >= 0 && !this.lanes.shows(moment.node)) continue;
      const key = `${moment.afterStep} ${moment.node}`;
      const there = placed.get(key);
      if (there) there.moment = {...there.moment, text: `${there.moment.text}, ${moment.text}`};
      else placed.set(key, {moment, y: this.yAfter(moment.afterStep)});
    }
    return [...placed.values()];
  }

  private placeMessages(): void {
    const {messages} = this.model.run;
    for (let message = 0; message < messages.name.length; ++message) {
      if (!this.filter.message(message)) continue;
      const first = Math.min(Math.floor(this.axis.row(messages.sentIn[message]) / ROWS_OF_PART), this.parts - 1);
      const received = messages.received[message];
      let last = Math.min(Math.floor(this.axis.row(received || messages.sentIn[message] + 1) / ROWS_OF_PART), this.parts - 1);
      last = Math.max(first, last);
      if (last - first > 12) {
        this.long.push(message);
        continue;
      }
      for (let part = first; part <= last; ++part) this.crossing[part].push(message);
    }
  }

  private placeSpans(): PlacedSpan[] {
    const groups = new Map<string, PlacedSpan>();
    for (const span of this.model.run.spans) {
      if (span.end === span.start) continue; // moments mark its beginning and end
      const nodes = span.node >= 0 ? [span.node] : [span.from, span.to];
      if (!nodes.every((node) => this.lanes.shows(node))) continue;
      const about = span.node >= 0 ? `node ${span.node}` : 'link';
      const key = [span.kind, about, span.start, span.end, span.amount].join(' ');
      const group = groups.get(key);
      if (group) {
        group.spans.push(span);
        continue;
      }
      const top = this.axis.yOfTime(span.start);
      const bottom = span.end < 0 ? this.axis.height : this.axis.yOfTime(span.end);
      groups.set(key, {spans: [span], top, bottom: Math.max(bottom, top + 6)});
    }
    return [...groups.values()];
  }
}

// --- The selection: a step, and optionally one of its messages.

export interface Selection {
  step: number; // 0: none
  message: number; // -1: none
}
