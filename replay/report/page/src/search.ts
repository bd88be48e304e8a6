// Finds the next step for which the page shows a text.

import type {Details} from './details';
import type {RunModel} from './run';
import {FATES, time} from './words';

// Without punctuation, "view: 2" and "view 2" both find {"view":2}.
const plain = (text: string): string => text.toLowerCase().replace(/[\s"\\:,{}[\]\u201c\u201d]+/g, ' ').trim();

export class Search {
  private readonly beside = new Map<number, string[]>(); // by step: rows, notes and labels

  constructor(
    private readonly model: RunModel,
    private readonly details: Details,
  ) {
    const add = (step: number, text: string): void => {
      const own = Math.min(Math.max(step, 1), model.length);
      if (!this.beside.get(own)?.push(text)) this.beside.set(own, [text]);
    };
    const {moments, violation} = model.run;
    for (const {step, event, state} of model.run.timeline.rows) add(step, [event, ...state].join(' '));
    for (const {afterStep, text} of moments) add(afterStep, text);
    for (const {step, note} of model.run.scenario?.steps ?? []) add(step, note);
    model.run.messages.key.forEach((key, message) => key !== '' && add(model.run.messages.sentIn[message], key));
    if (violation) add(violation.step, [violation.claim, ...violation.details].join(' '));
  }

  // Begins after `from`, and wraps around. Returns 0 if no step has the text. A name, such as that
  // of a message, finds only the steps with that input, and not all that mention it.
  async next(text: string, from: number): Promise<number> {
    const {model} = this;
    const wanted = plain(text);
    const steps = Array.from({length: wanted === '' ? 0 : model.length}, (_, i) => ((from + i) % model.length) + 1);
    const named = steps.find((step) => plain(model.name(step)).includes(wanted));
    if (named) return named;
    for (const step of steps) if (plain(await this.textOf(step)).includes(wanted)) return step;
    return 0;
  }

  private async textOf(step: number): Promise<string> {
    const {model} = this;
    const {steps, messages, statesFrom} = model.run;
    const sent = [...model.sentBy(step)].map((message) => `${messages.name[message]} ${FATES[messages.fate[message]]}`);
    const detail = step < statesFrom ? '' : JSON.stringify(Object.values(await this.details.step(step)));
    return [model.names[model.nodeOf(step)], time(model.at(step)), steps.text[step - 1], model.committedBy(step), ...sent, ...(this.beside.get(step) ?? []), detail].join(' ');
  }
}
