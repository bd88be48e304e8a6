// The panel for one step: its input, its effects, the changes of state, and the invariants.

import type {StepDetail} from './data';
import type {Details} from './details';
import {isObject} from './details';
import {h, replace} from './dom';
import type {RunModel} from './run';
import {tree} from './tree';
import {FATES, INPUTS, isLost, role, shortName, time} from './words';

export class StepPanel {
  readonly element = h('div', {class: 'step-panel'});
  private asked = 0;

  constructor(
    private readonly model: RunModel,
    private readonly details: Details,
    private readonly links: Links,
  ) {}

  show(step: number, message: number, none = 'No step is selected. Click one, or press an arrow key.'): void {
    const mine = ++this.asked;
    if (step <= 0) {
      replace(this.element, h('p', {class: 'quiet'}, none));
      return;
    }
    const body = h('div', {class: 'step-body', 'aria-busy': 'true'});
    replace(this.element, this.heading(step), this.verdict(step), message >= 0 ? this.message(message) : null, body);
    this.fill(step).then(
      (parts) => {
        if (mine !== this.asked) return;
        replace(body, ...parts);
        body.removeAttribute('aria-busy');
      },
      (error) => {
        if (mine === this.asked) replace(body, h('p', {class: 'problem'}, (error as Error).message));
      },
    );
  }

  private heading(step: number): HTMLElement {
    const {model, links} = this;
    const node = model.nodeOf(step);
    const before = model.before[step];
    const after = model.after[step];
    const name = model.name(step);
    const go = (to: number, text: string): HTMLElement =>
      h('button', {class: 'small', disabled: to === 0, click: () => links.step(to)}, text);
    return h(
      'header',
      {},
      h('p', {class: 'eyebrow'}, `step ${step} of ${model.length} \u00b7 ${time(model.at(step))}`),
      h('h2', {}, `${model.names[node]} `, h('span', {class: 'name'}, model.run.steps.input[step - 1] === 1 ? name : shortName(name))),
      h('p', {class: 'go'}, go(before, `\u2190 ${model.names[node]} before`), go(after, `${model.names[node]} after \u2192`)),
    );
  }

  private verdict(step: number): HTMLElement | null {
    const {violation} = this.model.run;
    if (!violation) return null;
    if (step === violation.step) {
      return h(
        'section',
        {class: 'verdict'},
        h('h3', {}, `\u2717 ${violation.invariant} is violated here`),
        h('p', {}, violation.summary),
        violation.details.length > 0 && h('ul', {}, ...violation.details.map((line) => h('li', {}, line))),
        violation.claim !== '' && h('p', {class: 'claim'}, h('b', {}, 'What must hold: '), violation.claim),
        this.others(step),
      );
    }
    if (!violation.steps.includes(step)) return null;
    return h('section', {class: 'verdict named'}, h('p', {}, `The violation of ${violation.invariant} involves this step. It is detected in `, stepLink(violation.step, this.links), '.'));
  }

  private others(step: number): HTMLElement | null {
    const steps = this.model.run.violation?.steps.filter((one) => one !== step) ?? [];
    if (steps.length === 0) return null;
    return h('p', {}, 'Compare with ', ...steps.flatMap((one, index) => [index > 0 ? ', ' : '', stepLink(one, this.links, `step ${one} at ${this.model.names[this.model.nodeOf(one)]}`)]), '.');
  }

  private message(message: number): HTMLElement {
    const {messages} = this.model.run;
    const facts = [`Sent by ${this.model.names[messages.from[message]]}, left at ${time(messages.left[message])}`];
    if (messages.copy[message]) facts.push('it is an injected duplicate');
    if (messages.held[message]) facts.push('it was held back');
    if (messages.delay[message] > 0) facts.push(`a fault delayed it by ${time(messages.delay[message])}`);
    if (messages.received[message] > 0) facts.push(`received at ${time(messages.ended[message])}`);
    else facts.push(FATES[messages.fate[message]]);
    return h(
      'section',
      {class: 'chosen-message'},
      h('h3', {}, messages.name[message]),
      h('p', {}, facts.join('; ') + '.'),
      h('p', {}, 'sent in ', stepLink(messages.sentIn[message], this.links), ' ', fate(this.model, message, this.links)),
    );
  }

  private async fill(step: number): Promise<(Node | null)[]> {
    const detail = await this.details.step(step);
    const parts: (Node | null)[] = [
      this.input(step, detail),
      h('section', {}, h('h3', {}, 'What it did'), this.did(step, detail)),
      detail.log.length > 0 ? h('section', {}, h('h3', {}, 'What it logged'), ...detail.log.map((line) => h('p', {class: 'log'}, line))) : null,
      this.model.ofBinaries ? null : h('section', {class: 'wide'}, replicaTable(this.model, step, this.links.step)),
      await this.state(step),
      this.invariants(step),
      await this.known(step, detail),
    ];
    return parts;
  }

  private input(step: number, detail: StepDetail): HTMLElement {
    const {model, links} = this;
    const {steps} = model.run;
    const because = steps.because[step - 1];
    const message = steps.message[step - 1];
    const kind = steps.input[step - 1];
    const why = h('p', {});
    if (message >= 0) {
      why.append(h('button', {class: 'link name', click: () => links.message(message)}, model.run.messages.name[message]));
      if (because > 0) why.append(', sent in ', stepLink(because, links));
    } else if (because > 0) why.append(kind === 2 ? 'set in ' : 'requested in ', stepLink(because, links));
    return h(
      'section',
      {},
      h('h3', {}, `Input: ${INPUTS[kind]}`),
      why.childNodes.length > 0 && why,
      folded('content', eventContent(detail.input)),
      h('p', {class: 'quiet'}, `${model.names[model.nodeOf(step)]}\u2019s own clock: ${time(detail.now)}`),
    );
  }

  private did(step: number, detail: StepDetail): HTMLElement {
    const {model} = this;
    const {steps, names} = model.run;
    const marks = steps.marks[step - 1] ?? [];
    const list = detail.effects.length > 0 || model.sentBy(step).length > 0 ? effectList(model, step, detail.effects, this.links) : h('p', {class: 'quiet'}, 'Nothing that leaves the node.');
    return h(
      'div',
      {},
      marks.length > 0 && h('p', {}, 'Reached: ', h('i', {}, marks.map((mark) => names.marks[mark]).join(', '))),
      list,
      steps.crashed[step - 1] && h('p', {class: 'problem'}, '\u2717 The node crashed in this step.'),
    );
  }

  private async state(step: number): Promise<Node | null> {
    const {model} = this;
    const name = model.names[model.nodeOf(step)];
    if (!model.run.states) return null;
    if (step < model.run.statesFrom) {
      return h('section', {}, h('h3', {}, `State of ${name}`), h('p', {class: 'quiet'}, `States are recorded from step ${model.run.statesFrom} on.`));
    }
    const [state, before] = await Promise.all([this.details.stateAfter(step), this.details.stateAfter(model.before[step])]);
    if (state === undefined || state === null) return null;
    return h(
      'section',
      {},
      h('h3', {}, `State of ${name} after this step`),
      !model.run.steps.changed[step - 1] && h('p', {class: 'quiet'}, 'Unchanged.'),
      tree(state, {before: before === undefined ? undefined : {value: before}}),
    );
  }

  // Shows the invariants' ghost state, with the old value of each entry that the step changed.
  private async known(step: number, detail: StepDetail): Promise<HTMLElement | null> {
    if (detail.knows.length === 0) return null;
    const earlier = step > this.model.run.statesFrom;
    const before = new Map(earlier ? (await this.details.step(step - 1)).knows : detail.knows);
    const rows = detail.knows.map(([about, text]) => {
      const was = before.get(about);
      if (was === text) return h('tr', {}, h('th', {scope: 'row'}, about), h('td', {}, text));
      return h('tr', {}, h('th', {scope: 'row'}, about), h('td', {class: 'changed'}, h('strong', {}, text), was !== undefined && h('span', {class: 'was'}, 'was ', h('del', {}, was))));
    });
    return h('section', {}, h('table', {class: 'known'}, h('caption', {}, 'State kept by the invariants'), h('tbody', {}, ...rows)));
  }

  private invariants(step: number): HTMLElement | null {
    const {invariants, violation} = this.model.run;
    if (invariants.length === 0) return null;
    const ended = violation !== null && step >= violation.step;
    const items = invariants.map(({name, claim, off, from}) => {
      const violated = ended && name === violation.invariant;
      const unchecked = off ? 'disabled' : from === 0 ? 'never checked in this run' : step < from ? 'not checked yet' : ended ? 'held before this step' : '';
      const [style, sign, state] = violated ? ['violated', '\u2717', 'violated'] : unchecked ? ['unchecked', '\u2013', unchecked] : ['', '\u2713', ''];
      return h('li', {class: style}, h('span', {class: 'sign'}, sign), h('b', {}, name), ' ', state !== '' && h('em', {}, `${state}. `), claim);
    });
    return h('section', {}, h('h3', {}, 'Invariants after this step'), h('ul', {class: 'invariants'}, ...items));
  }
}

// Unwraps an event: {"Receive": {"from": .., "message": {"Prepare": {..}}}} -> {"Prepare": {..}}.
function eventContent(event: unknown): unknown {
  let value = event;
  for (const name of ['Receive', 'message', 'Boot', 'Expire', 'Synced', 'Invoke']) {
    if (typeof value === 'object' && value !== null && name in value) value = (value as Record<string, unknown>)[name];
  }
  return value;
}

// --- A step's effects: one line each, with expandable content.

interface Links {
  step: (step: number) => void;
  message: (message: number) => void;
}

function stepLink(step: number, links: Links, text = `step ${step}`): HTMLElement {
  return h('button', {class: 'link', click: () => links.step(step)}, text);
}

// The fate of a message, with a link to the step that received it.
function fate(model: RunModel, message: number, links: Links): HTMLElement {
  const {messages} = model.run;
  const received = messages.received[message];
  if (received > 0) {
    const late = model.late(message);
    const words = late > 0 && !model.manual ? ` ${time(late)} later` : '';
    return h('span', {class: 'fate'}, '\u2192 received in ', stepLink(received, links), words);
  }
  const lost = isLost(messages.fate[message]);
  return h('span', {class: lost ? 'fate lost' : 'fate'}, lost ? '\u2717 ' : '\u25cb ', FATES[messages.fate[message]]);
}

// Pairs the sends of a step with its messages, which are in the same order.
function effectList(model: RunModel, step: number, effects: unknown[], links: Links): HTMLElement {
  const open = [...model.sentBy(step)].filter((message) => !model.run.messages.copy[message]);
  const copies = [...model.sentBy(step)].filter((message) => model.run.messages.copy[message]);
  const items = effects.map((effect) => h('li', {}, ...oneEffect(model, effect, open, links)));
  for (const message of [...open, ...copies]) {
    items.push(h('li', {}, h('span', {class: 'verb'}, model.run.messages.copy[message] ? 'a fault duplicates' : 'sends'), messageLink(model, message, links), fate(model, message, links)));
  }
  return h('ul', {class: 'effects'}, ...items);
}

function messageLink(model: RunModel, message: number, links: Links): HTMLElement {
  return h('button', {class: 'link name', click: () => links.message(message)}, model.run.messages.name[message]);
}

function oneEffect(model: RunModel, effect: unknown, open: number[], links: Links): (Node | string)[] {
  if (!isObject(effect)) return [tree(effect)];
  if ('send' in effect) {
    const place = open.findIndex((message) => model.ids[model.run.messages.to[message]] === effect.to);
    const [message] = place < 0 ? [-1] : open.splice(place, 1);
    const content = isObject(effect.send) ? Object.values(effect.send)[0] : effect.send;
    const line = [h('span', {class: 'verb'}, 'sends')];
    if (message >= 0) line.push(messageLink(model, message, links), fate(model, message, links));
    else line.push(h('span', {}, `${isObject(effect.send) ? Object.keys(effect.send)[0] : ''} to ${String(effect.to)}`));
    return [...line, folded('content', content)];
  }
  if ('set-timer' in effect) return [h('span', {class: 'verb'}, 'sets timer'), h('b', {}, String(effect['set-timer'])), ` to ${time(Number(effect.delay))}`];
  if ('cancel-timer' in effect) return [h('span', {class: 'verb'}, 'cancels timer'), h('b', {}, String(effect['cancel-timer']))];
  if ('write' in effect) return [h('span', {class: 'verb'}, 'writes to its disk'), folded('content', effect.write)];
  if ('sync' in effect) return [h('span', {class: 'verb'}, 'waits for its disk'), 'before the following effects leave the node'];
  if ('return' in effect) return [h('span', {class: 'verb'}, 'responds to its client'), h('b', {}, JSON.stringify(effect.return) ?? '')];
  const keys = Object.keys(effect);
  return [h('span', {class: 'verb'}, keys[0] ?? ''), folded('content', effect)];
}

function folded(title: string, value: unknown): HTMLElement {
  if (typeof value !== 'object' || value === null) return h('span', {}, String(value));
  const fold = h('details', {class: 'content'}, h('summary', {}, title));
  fold.addEventListener('toggle', () => {
    if (fold.open && fold.childElementCount === 1) fold.append(tree(value, {open: 2}));
  });
  return fold;
}

// --- The table of all replicas' summaries after a step. Most invariants compare these values.

function replicaTable(model: RunModel, step: number, onStep: (step: number) => void): HTMLElement {
  const {run} = model;
  const {steps} = run;
  const epochs = steps.epoch.some((epoch) => epoch !== 0);
  const stepper = model.nodeOf(step);
  const blamed = new Set(step === run.violation?.step ? run.violation.nodes : []);
  const titles = ['', ...(epochs ? ['epoch'] : []), model.run.names.term, 'role', 'last entry', 'committed', 'since step'];
  const rows = [];
  for (let node = 0; node < run.replicas; ++node) {
    const last = model.lastOf(node, step);
    const before = node === stepper ? model.before[step] : last;
    const cell = (column: number[], say: (value: number) => string): HTMLElement => {
      if (last === 0) return h('td', {}, '\u2013');
      const value = column[last - 1];
      const old = before > 0 ? column[before - 1] : undefined;
      if (old === undefined || old === value) return h('td', {}, say(value));
      return h('td', {class: 'changed'}, h('strong', {}, say(value)), h('span', {class: 'was'}, 'was ', h('del', {}, say(old))));
    };
    const number = (value: number): string => String(value);
    const link = last > 0 ? h('button', {class: 'link', click: () => onStep(last)}, String(last)) : '\u2013';
    rows.push(
      h(
        'tr',
        {class: node === stepper ? 'stepped' : ''},
        h('th', {scope: 'row'}, blamed.has(node) ? '\u2717 ' : '', model.names[node]),
        epochs && cell(steps.epoch, number),
        cell(steps.term, number),
        cell(steps.role, role),
        cell(steps.last, number),
        cell(steps.committed, number),
        h('td', {}, link),
      ),
    );
  }
  return h(
    'table',
    {class: 'replicas'},
    h('caption', {}, `All replicas after step ${step}`),
    h('thead', {}, h('tr', {}, ...titles.map((title) => h('th', {scope: 'col'}, title)))),
    h('tbody', {}, ...rows),
  );
}
