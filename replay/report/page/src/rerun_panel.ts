// The panel for reproducing a run: the commands, the scenario file and the settings.

import type {Fact, Run} from './data';
import {announce, h, shown} from './dom';
import {DROPPED} from './words';

// The moments that are not faults.
const ORDINARY = ['deliver', 'fire', 'heal', 'release', 'restart'];

function faultsOf({names, moments, messages}: Run): string[] {
  const faults = new Set(names.faults.filter((kind) => kind !== 'down')); // its crash is a moment
  for (const {kind} of moments) if (!ORDINARY.includes(kind)) faults.add(kind);
  if (messages.fate.includes(DROPPED)) faults.add('drop');
  if (messages.delay.some((delay, message) => delay > 0 && !messages.copy[message])) faults.add('delay');
  if (messages.copy.includes(true)) faults.add('duplicate');
  if (messages.held.includes(true)) faults.add('hold');
  return [...faults];
}

export function rerunPanel(run: Run): HTMLElement {
  const faults = faultsOf(run);
  return h(
    'div',
    {class: 'rerun'},
    h('h2', {}, 'Reproduce it'),
    ...run.commands.map((command) => h('div', {class: 'command'}, h('p', {}, command.does), copied(command.line))),
    run.scenario && h('section', {}, h('h3', {}, 'The scenario\u2019s file'), copied(run.scenario.text, 12_000)),
    run.facts.length > 0 && h('section', {}, h('h3', {}, 'Run settings'), facts(run.facts)),
    faults.length > 0 && h('section', {}, h('h3', {}, 'Faults in this run'), h('p', {}, faults.join(', '))),
  );
}

export function facts(all: Fact[]): HTMLElement {
  const rows = (some: Fact[]): HTMLElement[] =>
    some.map((fact) => h('tr', {class: fact.usual ? '' : 'changed'}, h('th', {scope: 'row'}, fact.name), h('td', {}, fact.usual ? fact.value : h('strong', {}, fact.value))));
  const usual = all.filter((fact) => fact.usual);
  const others = all.filter((fact) => !fact.usual);
  return h(
    'div',
    {},
    others.length > 0 && h('table', {class: 'facts'}, h('tbody', {}, ...rows(others))),
    usual.length > 0 && h('details', {}, h('summary', {}, `${usual.length} default ${usual.length === 1 ? 'setting' : 'settings'}`), h('table', {class: 'facts'}, h('tbody', {}, ...rows(usual)))),
  );
}

export function copied(text: string, most = 4000): HTMLElement {
  const button = h('button', {class: 'small copy'}, 'Copy');
  button.addEventListener('click', () => {
    copy(text).then(
      () => said('Copied'),
      () => said('Select it to copy'),
    );
  });
  const said = (word: string): void => {
    button.textContent = word;
    announce(word);
    setTimeout(() => (button.textContent = 'Copy'), 1500);
  };
  const code = h('pre', {tabindex: 0});
  code.append(shown(text, most));
  return h('div', {class: 'copied'}, code, button);
}

async function copy(text: string): Promise<void> {
  // A page opened from disk may be denied the clipboard API. Then fall back to execCommand.
  try {
    await navigator.clipboard.writeText(text);
  } catch {
    const area = h('textarea', {class: 'unseen', 'aria-hidden': 'true'});
    area.value = text;
    document.body.append(area);
    area.select();
    const done = document.execCommand('copy');
    area.remove();
    if (!done) throw new Error('not copied');
  }
}
