// The run's story in plain sentences. It uses only data that every protocol provides: inputs,
// leaders and terms, commits, lost messages and crashes.

import type {History, Span} from './data';
import {h, replace} from './dom';
import type {RunModel} from './run';
import {upper} from './run';
import {capital, DROPPED, isLost, LEADING, list, many, MEMBER, RECOVERING, SERVING, shortName, time} from './words';

interface Sentence {
  step: number; // the step that the sentence describes; 0: none
  place: number; // sort key: the step, plus a fraction for an event between steps
  at: number;
  text: string;
  also: number[]; // related steps
  weight: number;
  fault: boolean;
  guilty: boolean;
}

const ENOUGH = 26; // sentences in the brief story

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

// The clients' operations and answers, by step.
export function clientTexts(history: History | null): Map<number, string> {
  const texts = new Map<number, string>();
  if (!history || history.lines) return texts;
  for (const key of history.keys) {
    for (const operation of key.operations) {
      if (operation.callLine > 0) texts.set(operation.callLine, `\u201c${operation.text}\u201d`);
      if (operation.end >= 0 && operation.endLine > 0) texts.set(operation.endLine, `receives \u201c${operation.answer.replace(/^"(.*)"$/, '$1')}\u201d`);
    }
  }
  return texts;
}

export class Story {
  readonly sentences: Sentence[] = [];
  private readonly silence: Silence;
  private readonly fired = new Set<string>(); // timers that a scenario fired, by step and node
  private readonly early = new Set<number>(); // steps whose timer a clock jump has fired
  private committed = 0; // the highest commit of any replica so far

  constructor(
    private readonly model: RunModel,
    private readonly texts: Map<number, string>,
  ) {
    this.silence = new Silence(model);
    for (const moment of model.run.moments) if (moment.kind === 'fire') this.fired.add(`${moment.afterStep + 1} ${moment.node}`);
    for (const moment of model.run.moments) if (moment.kind === 'early-timer') this.early.add(moment.afterStep + 1);
    this.addFaults();
    this.addDrops();
    for (const {step, text, worth} of model.run.told) this.add(step, model.at(step), `${model.ids[model.nodeOf(step)]}: ${text}`, worth / 5 - 20);
    for (let step = 1; step <= model.length && model.told.size === 0; ++step) this.addStep(step);
    this.sentences.sort((a, b) => a.place - b.place);
    this.addEnd();
  }

  // The most important sentences, in order.
  brief(): Sentence[] {
    if (this.sentences.length <= ENOUGH) return this.sentences;
    const place = new Map(this.sentences.map((sentence, index) => [sentence, index]));
    const worth = (sentence: Sentence): number => sentence.weight + (10 * (place.get(sentence) as number)) / this.sentences.length;
    const best = new Set([...this.sentences].sort((a, b) => worth(b) - worth(a)).slice(0, ENOUGH));
    return this.sentences.filter((sentence) => best.has(sentence));
  }

  private add(step: number, at: number, text: string, weight: number, also: number[] = [], fault = false, later = 0): void {
    const caused = step > 0 && this.model.past?.[step] ? 25 : 0;
    this.sentences.push({step, place: step + later, at, text, also, weight: weight + caused, fault, guilty: false});
  }

  private addStep(step: number): void {
    const {model} = this;
    const {steps} = model.run;
    const node = model.nodeOf(step);
    const name = model.names[node];
    const input = steps.input[step - 1];
    const results = model.isReplica(node) ? this.turns(step) : [];
    const said = this.texts.get(step);
    if (input === 4) return this.add(step, model.at(step), `${name} requests ${said ?? shortName(model.name(step))}.`, 22);
    if (said && !model.isReplica(node)) return this.add(step, model.at(step), `${name} ${said}.`, 22);
    const marked = (steps.marks[step - 1] ?? []).length > 0;
    if (input === 2 && (results.length > 0 || this.early.has(step) || (marked && model.isReplica(node)))) return this.addTimer(step, node, results);
    const message = steps.message[step - 1];
    if (message >= 0 && model.isLate(message) && (marked || results.length > 0 || step === model.guilty())) {
      return this.addLate(step, message, results);
    }
    if (results.length === 0) return;
    const cause = input === 0 ? `${name} starts` : input === 1 ? `${name} receives ${shortName(model.name(step))} from ${model.names[model.run.messages.from[message]]}` : `${name}\u2019s disk has synced`;
    const weight = results.some((one) => one.leads) ? 45 : results.some((one) => one.turn) ? 30 : 18;
    this.add(step, model.at(step), `${cause}: it ${list(results.map((one) => one.text))}.`, input === 0 ? 5 : weight);
  }

  // Describes how a step changed its replica's summary: epoch, term, role, log and commit.
  private turns(step: number): {text: string; leads: boolean; turn: boolean}[] {
    const {steps} = this.model.run;
    const before = this.model.before[step];
    const i = step - 1;
    const results: {text: string; leads: boolean; turn: boolean}[] = [];
    const say = (text: string, leads = false, turn = true): void => void results.push({text, leads, turn});
    const was = before > 0 ? steps.role[before - 1] : steps.role[i];
    const is = steps.role[i];
    const gained = is & ~was;
    const gone = was & ~is;
    if (before > 0 && steps.epoch[i] !== steps.epoch[before - 1]) say(`enters epoch ${steps.epoch[i]}`);
    if (before > 0 && steps.term[i] !== steps.term[before - 1] && !(gained & LEADING)) {
      say(`goes from term ${steps.term[before - 1]} to ${steps.term[i]}`);
    }
    if (gained & RECOVERING) say('starts recovery: it does not know what it promised before');
    if (gone & RECOVERING) say('has recovered');
    if (gained & LEADING && before > 0) say(`becomes leader of term ${steps.term[i]}`, true);
    if (gone & LEADING) say('is no longer the leader');
    if (gone & SERVING && is & MEMBER && !(gone & LEADING) && !(gained & RECOVERING)) say('stops serving');
    if (gone & MEMBER) say('is no longer a member');
    if (before > 0 && steps.last[i] < steps.last[before - 1]) {
      const lost = this.model.lostBy(step);
      say(`truncates its log from ${steps.last[before - 1]} to ${steps.last[i]}${lost ? ` and ${lost}` : ''}`, lost !== '');
    }
    if (steps.committed[i] > this.committed) {
      const from = this.committed + 1;
      this.committed = steps.committed[i];
      say(from === this.committed ? `is the first to commit entry ${from}` : `is the first to commit entries ${from} to ${this.committed}`, false, false);
    }
    return results;
  }

  private addTimer(step: number, node: number, results: {text: string; leads: boolean}[]): void {
    const {model} = this;
    const name = model.names[node];
    const set = model.run.steps.because[step - 1];
    const timer = shortName(model.name(step)).replace(/#\d+$/, '');
    const silent = this.silence.unheard(node, set, step);
    const fired = this.fired.has(`${step} ${node}`) || this.fired.has(`${step} -1`);
    const words = [fired ? `The ${timer} timer of ${name} is fired by the scenario` : `The ${timer} timer of ${name} fires${this.early.has(step) ? ' early, after a clock jump' : ranFor(model, step)}`];
    if (silent.text) words.push(silent.text);
    let text = words.join(': ');
    text += results.length > 0 ? `. It ${list(results.map((one) => one.text))}.` : this.marks(step) ? `. Reached: ${this.marks(step)}.` : '.';
    this.add(step, model.at(step), text, results.length > 0 ? 42 : 20, silent.steps, this.early.has(step));
  }

  private addLate(step: number, message: number, results: {text: string}[]): void {
    const {model} = this;
    const {messages} = model.run;
    const name = model.names[model.nodeOf(step)];
    const cause = messages.held[message] ? 'held it back' : 'delayed it';
    let text = `${name} receives ${messages.name[message]} ${time(model.late(message))} after it was sent: a fault ${cause}`;
    if (model.manual) text = `${name} receives ${messages.name[message]} late, after a newer message on that link`;
    if (messages.copy[message]) text = `${name} receives ${messages.name[message]}, an injected duplicate, ${time(model.late(message))} after it was sent`;
    text += results.length > 0 ? `. It ${list(results.map((one) => one.text))}.` : '.';
    this.add(step, model.at(step), text, 45, [messages.sentIn[message]], true);
  }

  private marks(step: number): string {
    const {names, steps} = this.model.run;
    const reached = [...new Set(steps.marks[step - 1])];
    return list(reached.slice(0, 3).map((mark) => names.marks[mark]));
  }

  private addFaults(): void {
    const {model} = this;
    const {moments, spans} = model.run;
    for (const moment of moments) {
      if (['deliver', 'fire', 'invoke', 'release', 'drop', 'change-faults', 'early-timer'].includes(moment.kind)) continue;
      this.add(moment.afterStep, moment.at, `${moment.text.startsWith(model.names[moment.node]) ? moment.text : capital(moment.text)}.`, 45, [], moment.kind !== 'heal', 0.5);
    }
    const together = new Map<string, {names: string[]; spans: Span[]; start: number; end: number; kind: string; amount: string}>();
    for (const span of spans) {
      if (span.kind === 'down') continue;
      const key = `${span.kind} ${span.start} ${span.end} ${span.amount}`;
      const name = span.node >= 0 ? model.names[span.node] : `${model.names[span.from]}->${model.names[span.to]}`;
      const there = together.get(key);
      if (there) {
        there.names.push(name);
        there.spans.push(span);
      } else together.set(key, {names: [name], spans: [span], start: span.start, end: span.end, kind: span.kind, amount: span.amount});
    }
    for (const one of together.values()) {
      const until = one.end < 0 ? 'to the end of the run' : `until ${time(one.end)}`;
      this.add(model.stepAt(one.start), one.start, `From here ${until}, ${this.fault(one)}.`, 40, [], true, 0.25);
    }
  }

  // Drops have no span, and a run may have thousands, so one sentence covers them all.
  private addDrops(): void {
    const {messages} = this.model.run;
    const dropped = [...messages.fate.keys()].filter((message) => messages.fate[message] === DROPPED).sort((a, b) => messages.ended[a] - messages.ended[b]);
    if (dropped.length === 0) return;
    const [first, last] = [dropped[0], dropped[dropped.length - 1]];
    const more = dropped.length > 1 ? `, and ${many(dropped.length - 1, 'more message')} until ${time(messages.ended[last])}` : '';
    this.add(this.model.stepAt(messages.ended[first]), messages.ended[first], `A fault drops ${messages.name[first]}${more}.`, 40, [], true, 0.25);
  }

  private fault(one: {names: string[]; spans: Span[]; kind: string; amount: string}): string {
    const {model} = this;
    const groups = one.kind === 'cut' ? model.partition(one.spans) : null;
    if (!groups) return faultSentence(one.kind, one.names, one.amount);
    return `the network is partitioned: ${groups.map((group) => list(group.map((node) => model.names[node]))).join('; separated from ')}`;
  }

  private addEnd(): void {
    const {violation} = this.model.run;
    if (!violation) return;
    const shown = this.model.run.byzantine ? violation.details : violation.details.slice(0, 4); // lies come last
    const details = shown.length > 0 ? ` ${shown.map(capital).join('. ')}.` : '';
    this.sentences.push({
      step: violation.step,
      place: violation.step,
      at: violation.at,
      text: violation.summary.endsWith(`: ${violation.invariant}`) ? `${capital(violation.summary)}.${details}` : `Here ${violation.invariant} is violated: ${violation.summary}.${details}`,
      also: violation.steps.filter((step) => step !== violation.step),
      weight: 1000,
      fault: false,
      guilty: true,
    });
  }
}

// --- Explains a timeout: the messages to the node that did not arrive while its timer ran.

interface Unheard {
  text: string; // "it is missing Prepare#3 from r0 (dropped)"; "" if no message was missing
  steps: number[]; // the steps that sent the missing messages
}

const BECAUSE = ['', 'dropped', 'the link is cut', 'it was down', 'the connection broke', 'still in flight', 'held back'];
const FAR = 2000; // messages sent up to this many steps before a timer was set are considered

class Silence {
  // By receiver: the late or undelivered messages from replicas, sorted by sending step.
  private readonly troubled: number[][];

  constructor(private readonly model: RunModel) {
    const {messages} = model.run;
    this.troubled = model.names.map(() => []);
    for (let step = 1; step <= model.length; ++step) {
      for (const message of model.sentBy(step)) {
        const fate = messages.fate[message];
        const late = messages.received[message] > 0 && model.late(message) > 0;
        if ((isLost(fate) || fate === 6 || late) && model.isReplica(messages.from[message])) this.troubled[messages.to[message]].push(message);
      }
    }
  }

  // Describes the missing messages to `node` that were due between steps `from` and `to`.
  unheard(node: number, from: number, to: number): Unheard {
    const {model} = this;
    const {messages} = model.run;
    const since = from > 0 ? model.at(from) : 0;
    const until = model.at(to);
    const own = this.troubled[node];
    const groups = new Map<string, number[]>();
    const steps: number[] = [];
    for (let i = upper(own.length, (index) => messages.sentIn[own[index]] < from - FAR); i < own.length; ++i) {
      const message = own[i];
      if (messages.sentIn[message] >= to) break;
      const received = messages.received[message];
      if (received > 0 && received <= to) continue;
      const fate = messages.fate[message];
      if (isLost(fate) && (messages.ended[message] < since || messages.ended[message] > until)) continue;
      const reason = received > 0 ? (messages.held[message] ? 'held back' : 'delayed') : BECAUSE[fate];
      const key = `${messages.from[message]} ${reason}`;
      groups.set(key, [...(groups.get(key) ?? []).slice(-20), message]);
      if (steps.length < 4 && !steps.includes(messages.sentIn[message])) steps.push(messages.sentIn[message]);
    }
    const parts = [...groups].map(([key, group]) => {
      const sender = model.names[messages.from[group[0]]];
      const reason = key.slice(key.indexOf(' ') + 1);
      return `${this.namesOf(group)} from ${sender} (${reason === 'the link is cut' ? `the link ${sender}->${model.names[node]} is cut` : reason})`;
    });
    if (parts.length === 0) return {text: '', steps};
    const more = parts.length > 3 ? `, and messages from ${many(parts.length - 3, 'other sender')}` : '';
    const silent = this.heardNothing(from, to) ? 'it heard nothing from other replicas meanwhile, and is missing' : 'it is missing';
    return {text: `${silent} ${list(parts.slice(0, 3))}${more}`, steps};
  }

  private heardNothing(from: number, to: number): boolean {
    const {model} = this;
    const {messages, steps} = model.run;
    for (let step = model.before[to]; step > from; step = model.before[step]) {
      const message = steps.message[step - 1];
      if (message >= 0 && model.isReplica(messages.from[message])) return false;
    }
    return true;
  }

  private namesOf(group: number[]): string {
    const names = group.map((message) => shortName(this.model.run.messages.name[message]));
    if (names.length <= 3) return list(names);
    return `${names[0]}, ${names[1]} and ${many(names.length - 2, 'more message')}`;
  }
}

// How long a timer ran: " 50 ms after it was set".
function ranFor(model: RunModel, step: number): string {
  const set = model.run.steps.because[step - 1];
  return set > 0 && model.at(step) > model.at(set) ? ` ${time(model.at(step) - model.at(set))} after it was set` : '';
}

// --- Sentences for faults that have a duration.

function faultSentence(kind: string, names: string[], amount: string): string {
  const whom = names.length > 6 ? `${names.length} of them` : list(names);
  const is = names.length === 1 ? 'is' : 'are';
  const owned = (thing: string): string => `the ${thing}${names.length === 1 ? '' : 's'} of ${whom}`;
  const by = amount ? ` by ${amount}` : '';
  const links = names.length === 1 ? `the link ${whom}` : names.length > 6 ? `${names.length} links` : `the links ${whom}`;
  switch (kind) {
    case 'cut':
      return `${links} ${is} cut`;
    case 'pause':
      return `${whom} ${is} paused`;
    case 'slow-node':
      return `${whom} ${is} slow${by}`;
    case 'slow-link':
      return `${links} ${is} slow${by}`;
    case 'slow-disk':
      return `${owned('disk')} ${is} slow${by}`;
    case 'full-disk':
      return `${owned('disk')} ${is} full`;
    case 'clock-drift':
      return `${owned('clock')} ${names.length === 1 ? 'runs' : 'run'} ${amount || 'at a different rate'}`;
    default:
      return `${kind.replace(/-/g, ' ')} of ${whom}${amount ? ` (${amount})` : ''}`;
  }
}

// --- The story panel beside the diagram. Each sentence links to its step.

export class StoryPanel {
  readonly element: HTMLElement;
  private readonly items: {item: HTMLElement; step: number}[] = [];

  constructor(model: RunModel, story: Story, onStep: (step: number) => void) {
    const list = h('ol', {class: 'story'});
    const brief = story.brief();
    const fill = (sentences: Sentence[]): void => {
      this.items.length = 0;
      replace(list, ...sentences.map((sentence) => this.item(sentence, onStep)));
    };
    fill(brief);
    const left = story.sentences.length - brief.length;
    const whole = left > 0 && h('p', {}, h('button', {class: 'small'}, `Show all ${story.sentences.length} sentences`));
    if (whole) {
      const button = whole.firstChild as HTMLButtonElement;
      button.addEventListener('click', () => {
        fill(story.sentences.slice(-2000));
        whole.remove();
      });
    }
    const {violation, scenario, ended} = model.run;
    const faults = model.scenarioSteps().filter((step) => step.fault);
    const facts = unusual(model);
    this.element = h(
      'div',
      {class: 'story-panel'},
      h('h2', {}, 'What happened'),
      scenario && scenario.title !== '' && h('p', {class: 'lead'}, h('b', {}, scenario.title)),
      scenario && scenario.why !== '' && h('p', {}, scenario.why),
      h('p', {class: 'lead'}, opening(model)),
      facts && h('p', {class: 'quiet'}, facts),
      list,
      whole,
      !violation && h('p', {}, h('b', {}, 'No invariant was violated.'), ` The run ended: ${ended}.`),
      violation && violation.claim !== '' && h('p', {class: 'claim'}, h('b', {}, `What ${violation.invariant} requires: `), violation.claim),
      faults.length > 0 &&
        h(
          'section',
          {},
          h('h3', {}, `Faults involved: ${faults.length}`),
          h(
            'ul',
            {class: 'took'},
            ...faults.map((step) => h('li', {}, step.step > 0 ? h('button', {class: 'link plain', click: () => onStep(step.step)}, step.plain) : step.plain)),
          ),
        ),
    );
  }

  select(step: number): void {
    for (const {item, step: own} of this.items) {
      if (own === step) item.setAttribute('aria-current', 'step');
      else item.removeAttribute('aria-current');
    }
  }

  private item(sentence: Sentence, onStep: (step: number) => void): HTMLElement {
    const link = (step: number, text: string): HTMLElement => h('button', {class: 'link', click: () => onStep(step)}, text);
    const item = h(
      'li',
      {class: sentence.guilty ? 'guilty' : sentence.fault ? 'fault' : ''},
      h('span', {class: 'when'}, sentence.guilty ? '\u2717 ' : sentence.fault ? '\u26a1 ' : '', time(sentence.at)),
      h('span', {class: 'what'}, sentence.text, ' ', sentence.step > 0 && link(sentence.step, `step ${sentence.step}`), ...sentence.also.flatMap((step) => [', ', link(step, String(step))])),
    );
    if (sentence.step > 0) this.items.push({item, step: sentence.step});
    return item;
  }
}
