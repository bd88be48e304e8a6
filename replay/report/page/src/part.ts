// Draws one part of the diagram: a range of rows.

import {s} from './dom';
import type {Label, Labels} from './labels';
import type {PlacedSpan, Selection} from './layout';
import {Drawing, ROW, ROWS_OF_PART, spanName, spanWidth} from './layout';
import {upper} from './run';
import {FATES, isLost, LEADING, list, RECOVERING, SERVING, time} from './words';

// The drawn elements by layer, the bottom layer first.
interface Drawn {
  grounds: SVGElement[];
  lines: SVGElement[];
  markers: SVGElement[];
  labels: SVGElement[];
  numbers: SVGElement[]; // on top, since they stay in view while a wide diagram scrolls
}

export function drawPart(drawing: Drawing, labels: Labels, part: number, selection: Selection): SVGSVGElement[] {
  const top = drawing.top(part);
  const bottom = drawing.bottom(part);
  const {axis, lanes} = drawing;
  const drawn: Drawn = {grounds: [], lines: [], markers: [], labels: [], numbers: []};

  drawSpans(drawing, top, bottom, false, drawn);
  drawLanes(drawing, top, bottom, drawn);
  drawSpans(drawing, top, bottom, true, drawn);
  const first = part * ROWS_OF_PART;
  const last = Math.min(first + ROWS_OF_PART, axis.rows);
  for (let row = first; row < last; ++row) drawRow(drawing, row, top, selection, drawn);
  for (const message of drawing.messagesOf(part)) drawMessage(drawing, message, top, bottom, selection, drawn);
  drawMoments(drawing, part, drawn);
  for (const label of labels.of(part, selection.message)) drawLabel(label, top, drawn);

  // Labels may reach over the edge of their part, and lie above the lines of the next one.
  return [layer('part lines', [...drawn.grounds, ...drawn.lines]), layer('part labels', [...drawn.markers, ...drawn.labels, ...drawn.numbers])];

  function layer(name: string, content: SVGElement[]): SVGSVGElement {
    const svg = s('svg', {class: name, width: lanes.width, height: bottom - top, 'aria-hidden': 'true', focusable: 'false'});
    svg.append(...content);
    svg.style.top = `${top}px`;
    return svg;
  }
}

function drawRow(drawing: Drawing, row: number, top: number, selection: Selection, {grounds, markers, labels, numbers}: Drawn): void {
  const {axis, lanes, model} = drawing;
  const {steps, violation} = model.run;
  const step = axis.steps[row];
  const node = model.nodeOf(step);
  const x = lanes.x(node);
  const y = axis.y[row] - top;
  const below = row + 1 < axis.rows ? axis.y[row + 1] - axis.y[row] : ROW;
  const tall = Math.min(ROW, below);
  const guilty = step === model.guilty();
  const named = violation !== null && violation.steps.includes(step);

  const classes = ['row'];
  if (step === selection.step) classes.push('chosen');
  const sign = drawing.signs.get(step);
  if (sign) classes.push(sign);
  if (guilty) classes.push('guilty');
  else if (named) classes.push('named');
  grounds.push(s('rect', {class: classes.join(' '), x: 0, y: y - tall / 2, width: lanes.width, height: tall, 'data-step': step}));

  // Show the time only if it differs from the previous row's.
  const before = row > 0 ? model.at(axis.steps[row - 1]) : -1;
  if (model.at(step) !== before) labels.push(s('text', {class: 'time', x: 64, y: y + 4, 'text-anchor': 'end', 'data-step': step}, time(model.at(step))));
  numbers.push(s('text', {class: 'number', x: lanes.width - 8, y: y + 4, 'text-anchor': 'end', 'data-step': step}, String(step)));
  if (axis.breaks.has(row)) {
    const gap = axis.y[row] - axis.y[row - 1];
    labels.push(s('path', {class: 'break', d: `M63 ${y - gap / 2 - 5}l8 3l-10 4l8 3`}));
    labels.push(s('text', {class: 'label quiet', x: 58, y: y - gap / 2 + 4, 'text-anchor': 'end'}, time(model.at(step) - before)));
  }

  const kinds = [guilty ? 'guilty' : '', steps.crashed[step - 1] ? 'crashed' : '', model.isReplica(node) ? 'replica' : 'client'];
  const shape = marker(steps.input[step - 1], x, y, kinds.join(' '));
  shape.setAttribute('data-step', String(step));
  shape.append(s('title', {}, steps.text[step - 1]));
  if (guilty) markers.push(s('circle', {class: 'ring', cx: x, cy: y, r: 11}));
  else if (named) markers.push(s('circle', {class: 'ring faint', cx: x, cy: y, r: 10}));
  markers.push(shape);
  if (steps.crashed[step - 1]) markers.push(cross(x, y, 8, 'cross'));
  if (steps.wrote?.[step - 1]) markers.push(s('path', {class: 'disk', d: `M${x - 17} ${y + 2}h7v6h-7zm0 2.2h7`}));
}

function drawLabel({style, pieces, whole, step, message, leader, left, right, y}: Label, top: number, {markers, labels}: Drawn): void {
  const text = s('text', {class: style, x: left, y: y - top + 4, 'data-step': step, 'data-message': message});
  for (const [name, words] of pieces) text.append(s('tspan', {class: name || undefined}, words));
  if (whole) text.append(s('title', {}, whole));
  labels.push(text);
  if (!leader) return;
  const x = Math.min(Math.max(leader.x, left - 2), right + 2);
  markers.unshift(s('path', {class: 'pointer', d: `M${leader.x} ${leader.y - top}L${x} ${y - top}`}));
}

function drawMoments(drawing: Drawing, part: number, {markers}: Drawn): void {
  const {lanes} = drawing;
  for (const {moment, y} of drawing.momentsOf(part)) {
    const at = y - drawing.top(part);
    const x = lanes.x(moment.node);
    let shape: SVGElement;
    if (moment.node < 0) shape = s('line', {class: 'moment', x1: lanes.left, x2: lanes.width - 20, y1: at, y2: at});
    else if (moment.kind === 'crash') shape = cross(x, at, 6, 'cross');
    else shape = s('path', {class: 'bolt', d: `M${x + 1} ${at - 7}l-5 8h4l-2 6l6 -8h-4z`});
    shape.append(s('title', {}, moment.text));
    markers.push(shape);
  }
}

// --- Messages: arrows from the sending step to the receiving step, or to the point of loss.

const EDGE = 30;

// The message's tooltip, such as "Prepare#3 r0->r2, dropped".
function described(drawing: Drawing, message: number): string {
  const {model} = drawing;
  const {messages} = model.run;
  const words = [messages.name[message], FATES[messages.fate[message]]];
  if (messages.copy[message]) words.push('an injected duplicate');
  if (messages.held[message] && messages.fate[message] === 0) words.push('held for a while');
  if (messages.delay[message] > 0) words.push(`delayed by ${time(messages.delay[message])}`);
  return words.join(', ');
}

function drawMessage(drawing: Drawing, message: number, top: number, bottom: number, selection: Selection, drawn: Drawn): void {
  const {model, lanes} = drawing;
  const {messages} = model.run;
  const fate = messages.fate[message];
  const [startY, endY] = drawing.reach(message);
  const from = lanes.x(messages.from[message]);
  const to = lanes.x(messages.to[message]);
  const classes = ['message'];
  if (messages.copy[message]) classes.push('copy');
  if (!model.manual && messages.held[message]) classes.push('held');
  else if (messages.delay[message] > 0) classes.push('delayed');
  if (selection.message === message) classes.push('chosen');
  else if (selection.step > 0 && (messages.sentIn[message] === selection.step || messages.received[message] === selection.step)) classes.push('near');
  if (fate !== 0) classes.push(isLost(fate) ? 'lost' : 'open');

  const [endX, atEnd] = drawing.end(message);
  const path = to === from ? bow(from, startY - top, atEnd - top) : line(from, startY - top, endX, atEnd - top, bottom - top);
  const group = s('g', {class: classes.join(' '), 'data-message': message}, s('title', {}, described(drawing, message)));
  group.append(s('path', {class: 'hit', d: path}), s('path', {class: 'line', d: path}));
  const ends = atEnd >= top && atEnd < bottom;
  if (fate === 0) {
    if (ends) group.append(head(endX, atEnd - top, endX - from || 1, atEnd - startY));
  } else if (isLost(fate)) group.append(cross(endX, endY - top, 4.5, 'cross'));
  else if (fate === 6) group.append(s('path', {class: 'line', d: `M${endX - 2} ${endY - top - 4}v8m4 0v-8`}));
  else group.append(s('circle', {class: 'line', cx: endX, cy: endY - top, r: 3}));
  drawn.lines.push(group);
}

// The curve of a message that a node sends to itself.
function bow(x: number, from: number, to: number): string {
  return `M${x} ${from}q34 ${(to - from) / 2} 0 ${to - from}`;
}

// Clips the line to the part, because browsers are slow to draw dashes over millions of pixels.
function line(x0: number, y0: number, x1: number, y1: number, height: number): string {
  const at = (y: number): number => x0 + ((y - y0) / (y1 - y0)) * (x1 - x0);
  const begins = y0 < -EDGE ? [at(-EDGE), -EDGE] : [x0, y0];
  const ends = y1 > height + EDGE ? [at(height + EDGE), height + EDGE] : [x1, y1];
  return `M${begins[0]} ${begins[1]}L${ends[0]} ${ends[1]}`;
}

function head(x: number, y: number, dx: number, dy: number): SVGElement {
  const length = Math.hypot(dx, dy) || 1;
  const ux = dx / length;
  const uy = dy / length;
  const point = (along: number, across: number): string =>
    `${(x - ux * along - uy * across).toFixed(1)} ${(y - uy * along + ux * across).toFixed(1)}`;
  return s('path', {class: 'head', d: `M${point(0, 0)}L${point(8, 3.4)}L${point(8, -3.4)}z`});
}

// --- A node's lane. Colour and a number show the term, width the role, and hatching the faults.

const COLOURS = 6;

function termColour(term: number, epoch: number): string {
  return `term${(((term + epoch * 2) % COLOURS) + COLOURS) % COLOURS}`;
}

function drawLanes(drawing: Drawing, top: number, bottom: number, drawn: Drawn): void {
  const {lanes, model} = drawing;
  for (const node of lanes.nodes) {
    const x = lanes.x(node);
    drawn.lines.push(s('line', {class: 'lane', x1: x, x2: x, y1: 0, y2: bottom - top}));
    if (model.isReplica(node)) drawBands(drawing, node, top, bottom, drawn);
  }
}

function drawBands(drawing: Drawing, node: number, top: number, bottom: number, drawn: Drawn): void {
  const {axis, lanes, model} = drawing;
  const bands = model.bands[node];
  const x = lanes.x(node);
  const first = Math.max(upper(bands.length, (i) => axis.yOfStep(bands[i].step) <= top) - 1, 0);
  for (let i = first; i < bands.length; ++i) {
    const band = bands[i];
    const start = axis.yOfStep(band.step);
    if (start >= bottom) break;
    const end = i + 1 < bands.length ? axis.yOfStep(bands[i + 1].step) : axis.height;
    const y0 = Math.max(start, top) - top;
    const y1 = Math.min(end, bottom) - top;
    if (y1 <= y0) continue;
    const wide = band.role & LEADING ? 18 : 9;
    const colour = termColour(band.term, band.epoch);
    drawn.lines.push(s('rect', {class: `band ${colour}`, x: x - wide / 2, y: y0, width: wide, height: y1 - y0}));
    if (band.role & RECOVERING) drawn.lines.push(s('rect', {class: 'over', fill: 'url(#dots)', x: x - wide / 2, y: y0, width: wide, height: y1 - y0}));
    else if (!(band.role & SERVING)) drawn.lines.push(s('rect', {class: 'over', fill: 'url(#bars)', x: x - wide / 2, y: y0, width: wide, height: y1 - y0}));
  }
}

// Draws the faults, which lie under the lanes; or with `down` the downtimes, which cover a lane.
function drawSpans(drawing: Drawing, top: number, bottom: number, down: boolean, drawn: Drawn): void {
  for (const placed of drawing.spans) {
    if (placed.bottom <= top || placed.top >= bottom || (placed.spans[0].kind === 'down') !== down) continue;
    const y0 = Math.max(placed.top, top) - top;
    const height = Math.min(placed.bottom, bottom) - top - y0;
    if (placed.spans[0].node >= 0) drawNodeSpan(drawing, placed, y0, height, drawn);
    else drawLinkSpan(drawing, placed, y0, height, drawn);
  }
}

function drawNodeSpan(drawing: Drawing, placed: PlacedSpan, y: number, height: number, drawn: Drawn): void {
  const [span] = placed.spans;
  const x = drawing.lanes.x(span.node);
  const wide = spanWidth(span);
  const name = spanName(span);
  const group = s('g', {class: span.kind === 'down' ? 'span down' : 'span'}, s('title', {}, name));
  group.append(s('rect', {class: 'ground', x: x - wide / 2, y, width: wide, height}));
  group.append(s('rect', {fill: span.kind === 'down' ? 'url(#bars)' : 'url(#hatch)', x: x - wide / 2, y, width: wide, height}));
  drawn.lines.push(group);
}

function drawLinkSpan(drawing: Drawing, placed: PlacedSpan, y: number, height: number, drawn: Drawn): void {
  const {lanes, model} = drawing;
  const places = placed.spans.map((span) => [lanes.nodes.indexOf(span.from), lanes.nodes.indexOf(span.to)].sort((a, b) => a - b));
  const covered = new Set<number>();
  for (const [low, high] of places) for (let gap = low; gap < high; ++gap) covered.add(gap);
  const links = placed.spans.map((span) => `${model.names[span.from]}->${model.names[span.to]}`);
  const name = spanName(placed.spans[0]);
  const group = s('g', {class: 'span link'}, s('title', {}, `${name}: ${list(links)}`));
  for (const gap of covered) {
    const x = lanes.x(lanes.nodes[gap]) + 12;
    group.append(s('rect', {class: 'ground', x, y, width: lanes.spacing - 24, height}));
    group.append(s('rect', {fill: 'url(#hatch)', x, y, width: lanes.spacing - 24, height}));
  }
  drawn.lines.push(group);
}

// --- A step's marker. Its shape shows the kind of input.

export function marker(input: number, x: number, y: number, kind: string): SVGElement {
  const shape = {class: `marker ${kind}`};
  switch (input) {
    case 0: // start
      return s('path', {...shape, d: `M${x} ${y - 7}l6.5 11h-13z`});
    case 2: // timer: a clock's hands in a square
      return s(
        'g',
        shape,
        s('rect', {x: x - 5.5, y: y - 5.5, width: 11, height: 11, rx: 1.5}),
        s('path', {class: 'hands', d: `M${x} ${y - 3.5}v3.5h3`}),
      );
    case 3: // synced to disk
      return s('circle', {class: `marker synced ${kind}`, cx: x, cy: y, r: 3.4});
    case 4: // operation
      return s('path', {...shape, d: `M${x} ${y - 7}l7 7l-7 7l-7 -7z`});
    default:
      return s('circle', {...shape, cx: x, cy: y, r: 5});
  }
}

export function cross(x: number, y: number, size: number, name: string): SVGElement {
  return s('path', {
    class: name,
    d: `M${x - size} ${y - size}l${2 * size} ${2 * size}M${x - size} ${y + size}l${2 * size} ${-2 * size}`,
  });
}
