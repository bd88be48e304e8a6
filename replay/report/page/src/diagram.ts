// The scrolling space-time diagram. It is divided into parts, and draws only those in view.

import {h, s} from './dom';
import {Labels} from './labels';
import type {Axis, Filter, Note, Selection} from './layout';
import {Drawing, Lanes, NOTES_WIDTH, notesOf, ROW} from './layout';
import {drawPart} from './part';
import type {RunModel} from './run';

const SHEET = 690; // pixels between the margins of an A4 sheet
const VIOLATION = 380; // the width of the violation's text
const AHEAD = 500; // pixels drawn above and below the visible area

interface DiagramOptions {
  label: string;
  notes: boolean;
  texts: Map<number, string>;
  signs?: Map<number, string>; // CSS classes, by step
  onStep: (step: number) => void;
  onMessage: (message: number) => void;
}

export class Diagram {
  readonly element: HTMLElement;
  private readonly heads: HTMLElement;
  private readonly canvas: HTMLElement;
  private drawing: Drawing | null = null;
  private labels: Labels | null = null;
  private violation: HTMLElement | null = null;
  private notes: Note[] = [];
  private parts = new Map<number, SVGSVGElement[]>();
  private shownNotes = new Map<number, Element[]>();
  private selection: Selection = {step: 0, message: -1};
  private axis: Axis | null = null;
  private filter: Filter | null = null;
  private waiting = false;
  private whole = false;

  constructor(
    private readonly model: RunModel,
    private readonly options: DiagramOptions,
  ) {
    this.heads = h('div', {class: 'heads', 'aria-hidden': 'true'});
    this.canvas = h('div', {class: 'canvas'});
    this.element = h('div', {class: 'diagram', tabindex: 0, role: 'group', 'aria-label': options.label}, this.heads, this.canvas);
    this.element.addEventListener('scroll', () => this.later(), {passive: true});
    this.element.addEventListener('click', (event) => this.click(event));
    new ResizeObserver(() => this.resized()).observe(this.element);
  }

  // `whole` is for printing: it draws all rows at once, no wider than a sheet.
  show(axis: Axis, filter: Filter, whole = false): void {
    this.whole = whole;
    this.axis = axis;
    this.filter = filter;
    this.arrange();
  }

  select(selection: Selection): void {
    this.selection = {...selection};
    this.redraw();
  }

  // Scrolls a step to the middle of the view, unless it is already well visible.
  reveal(step: number, smooth = false): void {
    if (!this.axis || step <= 0) return;
    this.resized();
    this.revealAt(this.axis.yOfStep(step), smooth);
    const node = this.model.nodeOf(step);
    if (!this.drawing?.lanes.shows(node)) return;
    const {element, violation} = this;
    const x = this.drawing.lanes.x(node);
    if (violation && step >= Math.min(this.model.guilty(), this.model.length)) {
      this.revealAcross(violation.offsetLeft - 8, violation.offsetLeft + violation.offsetWidth + 8);
      // Of a text that is taller than the view, the step and the beginning are shown.
      const end = this.heads.offsetHeight + violation.offsetTop + violation.offsetHeight + 8;
      element.scrollTop = Math.max(element.scrollTop, Math.min(end - element.clientHeight, this.axis.yOfStep(step) - ROW));
    } else if (x < element.scrollLeft + 20 || x > element.scrollLeft + element.clientWidth - 20) this.revealAcross(x - 150, x + 150);
  }

  // Scrolls sideways as little as it takes.
  private revealAcross(left: number, right: number): void {
    const {element} = this;
    element.scrollLeft = Math.min(Math.max(element.scrollLeft, right - element.clientWidth), left);
  }

  // Scrolls to a row of a comparison, in which this run may have no step.
  revealRow(row: number): void {
    this.revealAt((row + 1) * ROW, false);
  }

  private revealAt(y: number, smooth: boolean): void {
    const {scrollTop, clientHeight} = this.element;
    const head = this.heads.offsetHeight;
    const margin = Math.min(90, clientHeight / 4);
    if (y > scrollTop + margin && y < scrollTop + clientHeight - head - margin) return;
    this.element.scrollTo({top: y - (clientHeight - head) / 2, behavior: smooth ? 'smooth' : 'auto'});
    this.update();
  }

  private resized(): void {
    if (!this.drawing || !this.element.clientWidth || this.whole) return;
    if (Math.abs(this.drawing.lanes.width - this.room()) > 1 || this.parts.size === 0) this.arrange();
    else this.later();
  }

  private room(): number {
    return this.whole ? SHEET : Math.max(this.element.clientWidth, 320);
  }

  private arrange(): void {
    if (!this.axis || !this.filter) return;
    this.notes = this.options.notes && !this.whole ? notesOf(this.model, this.axis) : [];
    const lanes = new Lanes(this.model, this.filter, this.room(), this.notes.length > 0 ? NOTES_WIDTH : 0, this.whole ? 72 : 0);
    this.drawing = new Drawing(this.model, this.axis, lanes, this.filter, this.options.texts, this.options.signs);
    this.labels = new Labels(this.drawing);
    this.violation = this.drawViolation(this.drawing);
    const last = this.notes.at(-1);
    this.canvas.style.minHeight = `${Math.max(this.axis.height, last ? last.top + last.height + ROW : 0)}px`;
    this.canvas.style.width = `${lanes.width}px`;
    this.drawHeads(lanes);
    this.redraw();
  }

  // The violation's text, below its step. It is the only content in the canvas's flow, so the
  // browser wraps it and the canvas grows with it.
  private drawViolation({lanes, floor, showsViolation}: Drawing): HTMLElement | null {
    const {violation} = this.model.run;
    if (!violation || !showsViolation) return null;
    const text = h('p', {class: 'violation'}, h('b', {}, '\u2717 ', violation.invariant));
    const width = Math.min(VIOLATION, this.room() - 32, lanes.width - lanes.left - 16);
    const left = Math.min(Math.max(lanes.x(violation.node) - width / 2, lanes.left + 8), lanes.width - width - 8);
    text.style.width = `${width}px`;
    text.style.margin = `${floor + 2}px 0 ${ROW / 2}px ${left}px`;
    return text;
  }

  private drawHeads(lanes: Lanes): void {
    const {violation} = this.model.run;
    // The text may mention a client merely as the caller, so clients are not blamed for a mention.
    const blamed = new Set(violation ? [...violation.nodes.filter((node) => this.model.isReplica(node)), violation.node] : []);
    this.heads.style.width = `${lanes.width}px`;
    const named = lanes.nodes.map((node) => {
      const head = h(
        'div',
        {class: blamed.has(node) ? 'head blamed' : 'head'},
        this.model.names[node],
        h('small', {}, blamed.has(node) && !this.model.run.byzantine?.[node] ? (node !== violation?.node ? '\u2717 involved' : this.model.isReplica(node) ? '\u2717 violates' : '\u2717 sees it') : this.model.caption(node)),
      );
      head.style.left = `${lanes.x(node) - lanes.spacing / 2}px`;
      head.style.width = `${lanes.spacing}px`;
      return head;
    });
    const time = h('div', {class: 'head time'}, 'time');
    const notes = h('div', {class: 'head notes'}, 'notes');
    this.heads.replaceChildren(time, ...(this.notes.length > 0 ? [notes] : []), ...named);
  }

  private redraw(): void {
    this.canvas.replaceChildren(...(this.violation ? [this.violation] : []));
    this.parts.clear();
    this.shownNotes.clear();
    this.update();
  }

  private later(): void {
    if (this.waiting) return;
    this.waiting = true;
    requestAnimationFrame(() => {
      this.waiting = false;
      this.update();
    });
  }

  private update(): void {
    const {drawing, labels} = this;
    if (!drawing || !labels) return;
    const top = this.whole ? 0 : this.element.scrollTop - AHEAD;
    const bottom = this.whole ? Infinity : this.element.scrollTop + this.element.clientHeight + AHEAD;
    const first = drawing.partAt(top);
    const last = this.whole ? drawing.parts - 1 : drawing.partAt(bottom);
    for (const [part, layers] of this.parts) {
      if (part >= first && part <= last) continue;
      for (const layer of layers) layer.remove();
      this.parts.delete(part);
    }
    for (let part = first; part <= last; ++part) {
      if (this.parts.has(part)) continue;
      const layers = drawPart(drawing, labels, part, this.selection);
      this.parts.set(part, layers);
      this.canvas.append(...layers);
    }
    this.updateNotes(top, bottom);
    // All texts refer to step numbers, so they stay at the edge of the view.
    const beyond = this.whole ? 0 : Math.min(this.element.scrollLeft + this.element.clientWidth - drawing.lanes.width, 0);
    this.canvas.style.setProperty('--beyond', `${beyond}px`);
  }

  private updateNotes(top: number, bottom: number): void {
    this.notes.forEach((note, index) => {
      const inView = note.top < bottom && note.top + note.height > top;
      const there = this.shownNotes.get(index);
      if (inView === (there !== undefined)) return;
      if (there) {
        for (const element of there) element.remove();
        this.shownNotes.delete(index);
        return;
      }
      const text = h('button', {class: note.fault ? 'note fault' : 'note', 'data-step': note.step, tabindex: -1, title: note.whole}, note.text);
      text.style.top = `${note.top}px`;
      text.style.maxHeight = `${note.height}px`;
      const height = Math.abs(note.top + 9 - note.y) + 2;
      const low = Math.min(note.top + 9, note.y);
      const line = s('svg', {class: 'leader', width: 14, height, 'aria-hidden': 'true'});
      line.append(s('path', {d: `M0 ${note.top + 9 - low + 1}L12 ${note.y - low + 1}`}));
      line.style.top = `${low - 1}px`;
      // Omit a long leader line, which would only cross others.
      const drawn = height < 400 ? [text, line] : [text];
      this.canvas.append(...drawn);
      this.shownNotes.set(index, drawn);
    });
  }

  private click(event: MouseEvent): void {
    const target = event.target as Element;
    const message = target.closest('[data-message]');
    if (message) return this.options.onMessage(Number(message.getAttribute('data-message')));
    const step = target.closest('[data-step]');
    if (step) this.options.onStep(Number(step.getAttribute('data-step')));
  }
}
