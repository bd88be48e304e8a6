// Shows a hunt: its groups of findings, its coverage and its progress over time.

import type {CoverageGroup, Hunt, HuntGroup, Struck} from './data';
import {h, plain, s} from './dom';
import {picture} from './picture';
import {copied, facts} from './rerun_panel';
import {capital, count, counted, many} from './words';

// The URL of a page's relative path, or "". Escaping leaves no way to name a scheme or a host.
function urlOf(path: string): string {
  return /^[^/].*\.html$/.test(path) ? plain(path, 2000).split('/').map(encodeURIComponent).join('/') : '';
}

export function huntView(hunt: Hunt): HTMLElement {
  const {groups} = hunt;
  const passed = hunt.findings === 0 && !hunt.exitCode;
  const nothing = passed ? '\u2713 Nothing was found' : `Undecided (exit code ${hunt.exitCode}): nothing was found`;
  const found = hunt.findings === 0 ? nothing : `\u2717 ${capital(many(hunt.findings, 'finding'))} in ${many(groups.length, 'group')}`;
  return h(
    'section',
    {class: 'hunt document'},
    h('p', {class: passed ? 'outcome fine' : 'outcome'}, h('b', {}, found), ` in ${counted(hunt.runs, 'run')} and ${counted(hunt.events, 'event')}.`),
    h('dl', {class: 'figures'}, ...figures(hunt).map(([title, value]) => h('div', {}, h('dt', {}, title), h('dd', {}, value)))),
    hunt.notCovered !== '' && h('p', {class: 'problem'}, `Not run: ${hunt.notCovered}.`),
    ...(hunt.notChecked ?? []).map((text) => h('p', {class: 'problem'}, text)),
    h('h2', {}, 'What was found'),
    groups.length === 0 ? h('p', {class: 'quiet'}, 'No invariant was violated.') : h('div', {class: 'groups'}, ...groups.map(groupCard)),
    h('h2', {}, 'Progress of the hunt'),
    charts(hunt),
    h('h2', {}, 'Coverage'),
    ...hunt.coverage.map(coverage),
    struckTable(hunt.struck),
    hunt.facts.length > 0 && h('h2', {}, 'Hunt settings'),
    hunt.facts.length > 0 && facts(hunt.facts),
  );
}

function duration(seconds: number): string {
  if (seconds > 0 && seconds < 1) return `${Number((seconds * 1000).toPrecision(3))} ms`;
  if (seconds < 120) return `${Number(seconds.toFixed(seconds < 10 ? 1 : 0))} s`;
  if (seconds < 7200) return `${Number((seconds / 60).toFixed(1))} min`;
  return `${Number((seconds / 3600).toFixed(1))} h`;
}

function rounded(value: number): string {
  if (value >= 1e9) return `${Number((value / 1e9).toFixed(2))} bn`;
  if (value >= 1e6) return `${Number((value / 1e6).toFixed(2))} M`;
  if (value >= 1e4) return `${Number((value / 1e3).toFixed(1))} k`;
  return value < 10 ? String(Number(value.toPrecision(2))) : count(value);
}

function figures(hunt: Hunt): string[][] {
  const rate = (total: number): string => (hunt.seconds > 0 ? rounded(total / hunt.seconds) : '\u2013');
  return [
    ['runs', count(hunt.runs)],
    ['events', rounded(hunt.events)],
    ['time', duration(hunt.seconds)],
    ...(hunt.shrinkSeconds > 0 ? [['time with shrinking', duration(hunt.seconds + hunt.shrinkSeconds)]] : []),
    ['core time', duration(hunt.coreSeconds)],
    ['runs per second', rate(hunt.runs)],
    ['events per second', rate(hunt.events)],
  ];
}

function groupCard(group: HuntGroup): HTMLElement {
  const drawn = picture(group.picture, `What happens in ${group.id}`);
  const url = urlOf(group.report);
  const signs = [group.provisional && 'not fully shrunk'].filter(Boolean);
  return h(
    'article',
    {class: 'finding'},
    drawn && h('div', {class: 'picture'}, drawn),
    h(
      'div',
      {class: 'finding-text'},
      h('h3', {}, `\u2717 ${group.invariant}`),
      h('p', {}, group.summary),
      h('p', {class: 'quiet'}, `${capital(many(group.count, 'finding'))}, the first in run ${count(group.firstRun)}${signs.length > 0 ? `; ${signs.join(', ')}` : ''}.`),
      url !== '' && h('p', {}, h('a', {href: url}, 'Open the report')),
      group.steps.length > 0 && h('details', {open: group.steps.length <= 6}, h('summary', {}, `Shrunk scenario: ${many(group.steps.length, 'step')}`), h('ol', {}, ...group.steps.map((step) => h('li', {}, step)))),
      group.replay !== '' && copied(group.replay),
    ),
  );
}

function charts(hunt: Hunt): HTMLElement {
  const progress = [{seconds: 0, runs: 0, events: 0, covered: 0, findings: 0}, ...hunt.progress.filter((one) => one.seconds > 0)];
  const rates: [number, number][] = [];
  for (let i = 1; i < progress.length; ++i) {
    const seconds = progress[i].seconds - progress[i - 1].seconds;
    // The sample after shrinking repeats the one before it, up to rounding.
    if (seconds > 1e-6) rates.push([progress[i].seconds, (progress[i].events - progress[i - 1].events) / seconds]);
  }
  // `growth` ends where coverage last grew, and the plateau after that is what the chart is for.
  const covered = hunt.growth.flatMap(([runs, points], i): [number, number][] => [[runs, points], [hunt.growth[i + 1]?.[0] ?? Math.max(hunt.runs, runs), points]]);
  const all = [
    chart({title: 'Runs', across: 'time', points: progress.map((one) => [one.seconds, one.runs]), sayX: duration, sayY: rounded}),
    chart({title: 'Events', across: 'time', points: progress.map((one) => [one.seconds, one.events]), sayX: duration, sayY: rounded}),
    chart({title: 'Events per second', across: 'time', points: rates, isRate: true, sayX: duration, sayY: rounded}),
    chart({title: 'Findings', across: 'time', points: progress.map((one) => [one.seconds, one.findings]), sayX: duration, sayY: rounded}),
    chart({title: 'Points covered', across: 'runs', points: [[0, 0], ...covered], sayX: rounded, sayY: rounded}),
  ];
  return h('div', {class: 'charts'}, ...all);
}

function coverage(group: CoverageGroup): HTMLElement {
  const reached = group.entries.filter((entry) => entry.count > 0).sort((a, b) => b.count - a.count);
  const never = group.entries.filter((entry) => entry.count === 0 && !entry.within);
  const parts = group.entries.filter((entry) => entry.count === 0 && entry.within);
  const most = Math.log1p(reached[0]?.count ?? 1);
  const rows = reached.map((entry) => {
    const bar = h('span', {class: 'bar', 'aria-hidden': 'true'});
    bar.style.width = `${((Math.log1p(entry.count) / most) * 100).toFixed(1)}%`;
    return h('tr', {}, h('th', {scope: 'row'}, entry.name), h('td', {class: 'number'}, count(entry.count)), h('td', {class: 'number'}, count(entry.runs)), h('td', {class: 'bars'}, bar));
  });
  return h(
    'section',
    {class: 'coverage'},
    h('h3', {}, `${capital(group.title)}: ${reached.length + parts.length} ${group.open ? 'seen' : `of ${group.entries.length} reached`}`),
    never.length > 0 && h('p', {}, h('b', {}, `Never reached: `), never.map((entry) => entry.name).join(', '), '.'),
    parts.length > 0 && h('p', {}, h('b', {}, 'Reached only as part of another fault: '), parts.map(({name, within}) => `${name} (${within})`).join(', '), '.'),
    rows.length > 0 &&
      h(
        'details',
        {open: group.entries.length <= 40},
        h('summary', {}, 'How often'),
        h('table', {}, h('thead', {}, h('tr', {}, ...['', 'times', 'runs', 'times, on a logarithmic scale'].map((title, column) => h('th', {scope: 'col', class: column === 1 || column === 2 ? 'number' : undefined}, title)))), h('tbody', {}, ...rows)),
      ),
  );
}

// --- A line chart with labelled axes.

interface Chart {
  title: string;
  across: string; // what the horizontal axis counts
  points: [number, number][];
  isRate?: boolean; // other values are whole numbers
  sayX: (value: number) => string;
  sayY: (value: number) => string;
}

const WIDTH = 420;
const HEIGHT = 170;
const LEFT = 72;
const BOTTOM = 30;

// Both axes start at 0. The grid lines are at round values, so that their labels are exact.
function chart({title, across, points, isRate, sayX, sayY}: Chart): HTMLElement | null {
  if (points.length < 2) return null;
  const highest = points.reduce((best, [, y]) => Math.max(best, y), 0) || 1;
  const least = Math.max(highest / 4, isRate ? 0 : 1);
  const step = [1, 2, 5, 10].map((factor) => factor * 10 ** Math.floor(Math.log10(least))).find((value) => value >= least) ?? least;
  const lines = Math.ceil(highest / step);
  const most = lines * step;
  const last = points[points.length - 1][0];
  const x = (value: number): number => LEFT + (value / (last || 1)) * (WIDTH - LEFT - 14);
  const y = (value: number): number => HEIGHT - BOTTOM - (value / most) * (HEIGHT - BOTTOM - 16);
  const every = Math.max(Math.floor(points.length / 800), 1);
  const drawn = points.filter((_, index) => index % every === 0 || index === points.length - 1);
  const svg = s('svg', {viewBox: `0 0 ${WIDTH} ${HEIGHT}`, role: 'img', 'aria-label': plain(`${title}: ${sayY(points[points.length - 1][1])} at ${sayX(last)}`)});
  for (let line = 0; line <= lines; ++line) {
    const value = line * step;
    svg.append(
      s('line', {class: 'grid', x1: LEFT, x2: WIDTH - 14, y1: y(value), y2: y(value)}),
      s('text', {x: LEFT - 7, y: y(value) + 4, 'text-anchor': 'end'}, sayY(value)),
    );
  }
  svg.append(
    s('text', {x: LEFT, y: HEIGHT - 10}, sayX(0)),
    s('text', {x: WIDTH - 14, y: HEIGHT - 10, 'text-anchor': 'end'}, sayX(last)),
    s('text', {class: 'quiet', x: (LEFT + WIDTH - 14) / 2, y: HEIGHT - 10, 'text-anchor': 'middle'}, across),
    s('path', {class: 'curve', d: `M${drawn.map(([a, b]) => `${x(a).toFixed(1)} ${y(b).toFixed(1)}`).join('L')}`}),
  );
  return h('figure', {class: 'chart'}, h('figcaption', {}, title), svg);
}

// --- The table of how often each fault hit a replica in each status.

function struckTable(struck: Struck): HTMLElement | null {
  const {statuses, rows} = struck;
  if (rows.length === 0) return null;
  const all = rows.length * statuses.length;
  const reached = rows.reduce((sum, row) => sum + row.counts.filter((times) => times > 0).length, 0);
  const head = h('tr', {}, h('th', {scope: 'col'}, 'fault'), ...statuses.map((status) => h('th', {scope: 'col', class: 'number'}, status)));
  return h(
    'section',
    {class: 'struck'},
    h('h3', {}, `Faults by replica status: ${reached} of ${all} combinations reached`),
    h('p', {}, 'How often each fault was injected into a replica, by the status of the replica at that time. "any, leading" counts leaders, whatever their status.'),
    h('div', {class: 'wide-table'}, h('table', {}, h('thead', {}, head), h('tbody', {}, ...rows.map((row) => tableRow(row, statuses))))),
  );
}

function tableRow(row: Struck['rows'][number], statuses: string[]): HTMLElement {
  const cells = statuses.map((status, column) => {
    const times = row.counts[column];
    if (times === 0) return h('td', {class: 'number never'}, '\u25cb never');
    return h('td', {class: 'number', title: `${row.fault} in ${status}: ${counted(times, 'time')}, in ${many(row.runs[column], 'run')}`}, count(times));
  });
  return h('tr', {}, h('th', {scope: 'row'}, row.fault), ...cells);
}
