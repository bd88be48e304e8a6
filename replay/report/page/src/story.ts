// The panel beside the diagram: the run's timeline, with the rows that the terminal prints.

import type {History, Row, Run} from './data';
import {h} from './dom';
import {isOfStep, type RunModel} from './run';
import {capital, list, many, time} from './words';

function opening(model: RunModel): string {
  const {run} = model;
  const replicas = group(model, 0, run.replicas, 'replica');
  const clients = run.clients > 0 ? ` for ${group(model, run.replicas, run.clients, 'client')}` : '';
  if (model.ofBinaries) {
    const servers = model.names.slice(0, run.replicas).map((name, node) => (name === model.ids[node] ? name : `${name} (${model.ids[node]})`));
    return `${run.title || run.protocol} runs${clients} on ${many(run.replicas, 'server')}: ${list(servers)}.`;
  }
  const liars = (run.byzantine ?? []).flatMap((what, node) => (what ? [`${model.names[node]} (${what})`] : []));
  const faulty = liars.length > 0 ? ` They include ${list(liars)}.` : '';
  return `${capital(replicas)} ${run.replicas === 1 ? 'runs' : 'run'} ${run.title || run.protocol}${clients}.${faulty}`;
}

function group(model: RunModel, first: number, size: number, word: string): string {
  const names = model.names.slice(first, first + size);
  if (size === 1) return `one ${word} (${names[0]})`;
  const number = ['', '', 'two', 'three', 'four', 'five', 'six', 'seven', 'eight', 'nine'][size] ?? String(size);
  return `${number} ${word}s (${size > 3 ? `${names[0]} to ${names[size - 1]}` : list(names)})`;
}

function unusual(model: RunModel): string {
  const facts = model.run.facts.filter((fact) => !fact.usual);
  if (facts.length === 0) return '';
  return `Settings of this run: ${facts.slice(0, 8).map((fact) => `${fact.name}: ${fact.value}`).join('; ')}.`;
}

// The clients' operations and answers, by step. The timeline lacks the middle of a very long run.
export function clientTexts(run: Run, history: History | null): Map<number, string> {
  const texts = new Map<number, string>();
  for (const operation of history && !history.lines ? history.keys.flatMap((key) => key.operations) : []) {
    if (operation.callLine > 0) texts.set(operation.callLine, operation.text);
    if (operation.end >= 0 && operation.endLine > 0) texts.set(operation.endLine, `${operation.text} returns ${operation.answer}`);
  }
  for (const [step, text] of run.timeline.operations) texts.set(step, text);
  return texts;
}

export class StoryPanel {
  readonly element: HTMLElement;
  private readonly items: {item: HTMLElement; step: number}[] = [];

  constructor(model: RunModel, onStep: (step: number) => void) {
    const {violation, scenario, ended, timeline} = model.run;
    const facts = unusual(model);
    // The title of a finding's scenario is its headline, which is at the top of the page.
    const hasTitle = scenario && scenario.title !== '' && !(violation && scenario.title.includes(violation.summary.slice(0, 40)));
    const details = [...(violation?.details ?? []), timeline.differences.join(', ')].filter((line) => line !== '');
    this.element = h(
      'div',
      {class: 'story-panel'},
      h('h2', {}, 'What happened'),
      hasTitle && h('p', {class: 'lead'}, h('b', {}, scenario.title)),
      hasTitle && scenario.why !== '' && h('p', {}, scenario.why),
      details.length > 0 && h('ul', {class: 'details'}, ...details.map((line) => h('li', {}, line))),
      h('ol', {class: 'story'}, ...timeline.rows.map((row) => this.item(row, onStep))),
      ...timeline.notes.map((note) => h('p', {}, note)),
      timeline.omitted !== '' && h('p', {class: 'quiet'}, `${timeline.omitted} The diagram has every step.`),
      h('p', {class: 'quiet'}, opening(model), facts && ` ${facts}`),
      !violation && h('p', {}, h('b', {}, 'No invariant was violated.'), ` The run ended: ${ended}.`),
      violation && violation.claim !== '' && h('p', {class: 'claim'}, h('b', {}, `What ${violation.invariant} requires: `), violation.claim),
    );
  }

  select(step: number): void {
    for (const {item, step: own} of this.items) {
      if (own === step) item.setAttribute('aria-current', 'step');
      else item.removeAttribute('aria-current');
    }
  }

  private item(row: Row, onStep: (step: number) => void): HTMLElement {
    const link = (text: string): HTMLElement => h('button', {class: 'link', title: time(row.at), 'aria-label': `step ${row.step}`, click: () => onStep(Math.max(row.step, 1))}, text);
    const item = h(
      'li',
      {class: row.violation ? 'guilty' : row.fault ? 'fault' : row.kind === 'gap' ? 'quiet' : ''},
      h('span', {class: 'when'}, row.violation ? '\u2717 ' : row.fault ? '\u26a1 ' : '', isOfStep(row) ? link(String(row.step)) : row.kind === 'gap' && link('\u2026')),
      h(
        'span',
        {class: 'what'},
        row.node !== '' && h('b', {}, `${row.node} `),
        row.event,
        row.state.length > 0 && h('span', {class: 'below'}, row.state.join(', ')),
        row.unchanged.length > 0 && h('span', {class: 'below'}, `unchanged: ${row.unchanged.join(', ')}`),
        ...row.log.map((line) => h('span', {class: 'below'}, `| ${line}`)),
      ),
    );
    if (isOfStep(row)) this.items.push({item, step: row.step});
    return item;
  }
}
