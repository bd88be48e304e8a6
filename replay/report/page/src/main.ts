// The page's entry point: loads the data and builds the views.

import {CompareView} from './compare_view';
import {themeButton} from './controls';
import type {Page, Run} from './data';
import {h, replace} from './dom';
import {HistoryView} from './history_view';
import {huntView} from './hunt_view';
import {Lines} from './load';
import {RunView} from './run_view';
import {counted, time} from './words';

async function start(): Promise<void> {
  performance.mark('report-start');
  const root = document.getElementById('page') as HTMLElement;
  const data = document.getElementById('data') as HTMLElement;
  try {
    const lines = new Lines(data.textContent ?? '');
    data.textContent = ''; // avoid keeping two copies in memory
    const page = JSON.parse(await lines.line(0)) as Page;
    if (page.version !== 1) throw new Error('This report was made by another version: its data can\u2019t be read.');
    pageView(root, page, lines);
    performance.mark('report-shown');
  } catch (error) {
    replace(root, h('p', {class: 'loading problem', role: 'alert'}, (error as Error).message || 'The data of this report is damaged.'));
  }
}

void start();

// --- The whole page: the header, and a view for each run, comparison, history and hunt.

interface View {
  title: string;
  element: HTMLElement;
  fixed?: boolean; // as high as the window, with parts that scroll
  key?: (event: KeyboardEvent) => boolean;
  start?: () => void;
  // The address names the view, and then its selection: #step=12, #run=2&step=12,
  // #view=compare&row=12 or #view=history.
  address: string;
  selection?: {name: string; get: () => number; set: (value: number) => void}; // set(0) resets it
}

function pageView(root: HTMLElement, page: Page, lines: Lines): void {
  const runs = page.runs.map((run, index) => new RunView(run, index === 0 ? page.history : null, lines));
  const views = runs.map((view, index): View => {
    view.onSelect = () => record();
    return {
      title: runs.length > 1 ? page.runs[index].label || `Run ${index + 1}` : 'Run',
      ...fixedView(view),
      address: index > 0 ? `run=${index + 1}` : '',
      selection: {name: 'step', get: () => view.step, set: (step) => view.go(step || view.model.guilty() || 1)},
    };
  });
  const [firstRun] = views;
  if (page.runs.length === 2) {
    const view = new CompareView([page.runs[0], page.runs[1]], page.history, lines);
    view.onSelect = () => record();
    const selection = {name: 'row', get: () => view.row + 1, set: (row: number) => view.choose(row > 0 ? row - 1 : view.rowOfPart())};
    views.unshift({title: 'Side by side', ...fixedView(view), address: 'view=compare', selection});
  }
  if (page.history) {
    const toStep = (step: number): void => {
      show(firstRun);
      runs[0].go(step);
    };
    const view = new HistoryView(page.history, page.runs[0], toStep);
    views.push({title: 'Client history', element: view.element, start: () => view.start(), address: 'view=history'});
  }
  if (page.hunt) views.push({title: 'Hunt', element: huntView(page.hunt), address: 'view=hunt'});

  const main = h('main', {});
  let [current] = views;
  const show = (view: View): void => {
    current = view;
    document.body.classList.toggle('fixed', view.fixed === true);
    main.replaceChildren(view.element);
    buttons.forEach((button, index) => button.setAttribute('aria-current', views[index] === view ? 'page' : 'false'));
    view.start?.();
  };
  const open = (view: View): void => {
    show(view);
    record();
  };
  const buttons = views.map((view) => h('button', {click: () => open(view)}, view.title));
  replace(root, header(page, buttons), main);
  if (!current) return;

  let follows = true; // the page is taking its state from the address
  let repeats = false; // a key is held down, which should not fill the browser's history
  addEventListener('keydown', (event) => (repeats = event.repeat), true);
  addEventListener('keyup', () => (repeats = false), true);
  const record = (): void => {
    const {address, selection} = current;
    const hash = `#${[address, selection && `${selection.name}=${selection.get()}`].filter(Boolean).join('&')}`;
    if (follows || location.hash === hash) return;
    try {
      history[repeats ? 'replaceState' : 'pushState'](null, '', hash);
    } catch {
      // Browsers limit the rate of changes, and a sandboxed frame allows none.
    }
  };
  const follow = (resets: boolean): void => {
    const parts = location.hash.slice(1).split('&');
    const wanted = new URLSearchParams(location.hash.slice(1));
    follows = true;
    show(views.find(({address}) => address !== '' && parts.includes(address)) ?? ((wanted.has('step') && firstRun) || views[0]));
    if (resets) current.selection?.set(Math.floor(Number(wanted.get(current.selection.name))) || 0);
    follows = false;
  };
  addEventListener('hashchange', () => follow(true));
  follow(location.hash !== '');

  document.addEventListener('keydown', (event) => {
    if (event.ctrlKey || event.metaKey || event.altKey || !current.key) return;
    const target = event.target as HTMLElement;
    if (target.closest('[type=search], textarea, select')) return;
    if (event.key === 'Enter' && target.closest('button, summary, a, input')) return;
    // Arrow keys work wherever the last click was. Home and End still scroll a panel.
    if (target.closest('.beside, .compare-panel, .menu-items') && !/^([a-z]|Arrow\w+)$/.test(event.key)) return;
    if (current.key(event)) event.preventDefault();
  });
}

function fixedView(view: RunView | CompareView): Pick<View, 'element' | 'fixed' | 'key' | 'start'> {
  return {element: view.element, fixed: true, key: (event) => view.key(event), start: () => view.start()};
}

function header(page: Page, buttons: HTMLElement[]): HTMLElement {
  const [run] = page.runs;
  return h(
    'header',
    {class: 'page-head'},
    h('div', {class: 'head-text'}, run && h('p', {class: 'eyebrow'}, kindOf(run)), h('h1', {}, page.title), ...page.runs.map((one) => verdictOf(one, page))),
    h('nav', {'aria-label': 'Views'}, buttons.length > 1 && h('span', {class: 'group'}, ...buttons), themeButton()),
  );
}

function kindOf(run: Run): string {
  const seed = run.seed ? ` \u00b7 seed ${run.seed}` : '';
  return `${run.title || run.protocol} \u00b7 ${counted(run.steps.at.length, 'step')}${seed}`;
}

function verdictOf(run: Run, {runs, title}: Page): HTMLElement {
  const {violation} = run;
  const label = runs.length > 1 && run.label !== '' && `${run.label}: `;
  if (!violation) return h('p', {class: 'outcome fine'}, label, h('b', {}, '\u2713 No invariant was violated.'), ` The run ended: ${run.ended}.`);
  const summary = title.includes(violation.summary) ? '.' : `: ${violation.summary}`;
  return h('p', {class: 'outcome'}, label, h('b', {}, `\u2717 ${violation.invariant}`), ` violated in step ${violation.step} at ${time(violation.at)}${summary}`);
}
