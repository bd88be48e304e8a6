// Reports as the command writes them: of the defects that the scenarios keep, of a liveness finding,
// of a history. STAMPEDE names the command.
import assert from 'node:assert/strict';
import {execFileSync, spawnSync} from 'node:child_process';
import {mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {dirname, join} from 'node:path';
import {fileURLToPath} from 'node:url';
import {gunzipSync} from 'node:zlib';
import {after, before, test} from 'node:test';
import {faultsIn, faultsOfDiagram} from './labels.mjs';
import {Browser} from './page.mjs';

const command = process.env.STAMPEDE ?? fileURLToPath(new URL('../../build/release/cli/stampede', import.meta.url));
const scenario = (name) => fileURLToPath(new URL(`../../scenarios/${name}.json`, import.meta.url));
let browser;
let folder;
before(async () => {
  browser = await Browser.start();
  folder = mkdtempSync(join(tmpdir(), 'stampede-real-'));
});
after(async () => {
  await browser.stop();
  rmSync(folder, {recursive: true});
});

function reportOf(...words) {
  const file = join(folder, 'page.html');
  execFileSync(command, ['report', ...words, '-o', file], {stdio: 'pipe'});
  return readFileSync(file, 'utf8');
}

const findings = [
  ['the state-transfer loss', 'vsr/transfer-truncates-log-to-the-end', 'log-agreement', /r1 Prepare.* from r2.*\n.*view 2.*log\.size 1 -> 0/],
  ['the recovery loss', 'vsr/recovery-forgets-promise-to-the-end', 'log-agreement', /r1 restart/],
  ['a read inversion', 'abd/new-old-inversion', 'linearizability', /c2 .* returns /],
  ['a liveness finding', 'vsr/partial-partition-quorum-loss', 'progress', /These steps repeat until the run ends/],
];
for (const [title, name, invariant, tells] of findings) {
  test(title, async () => {
    const page = await browser.open(reportOf(scenario(name)));
    const outcome = await page.locator('.outcome').innerText();
    assert.match(outcome, new RegExp(`${invariant} violated in step`));
    assert.match(await page.locator('.story-panel').innerText(), tells);
    const last = await page.locator('.place').innerText();
    await page.keyboard.press('ArrowUp');
    assert.notEqual(await page.locator('.place').innerText(), last);
    await page.keyboard.press('g');
    await page.locator('.invariants').waitFor();
    if (invariant !== 'progress') await page.keyboard.press('w'); // a stuck run opens so
    assert.match(await page.locator('[aria-pressed=true]', {hasText: 'Why'}).innerText(), /of \d+ steps/);
    assert.deepEqual(page.complaints, []);
    await page.close();
  });
}

const storm = ['5', '--replicas', '7', '--clients', '4', '--profile', 'chaos', '--events', '300'];

test('labels of real runs stay apart', async () => {
  for (const words of [...findings.map(([, name]) => [scenario(name)]), storm]) {
    const page = await browser.open(reportOf(...words));
    assert.deepEqual(await faultsOfDiagram(page, 4), [], words[0]);
    await page.keyboard.press('t');
    assert.deepEqual(await faultsOfDiagram(page, 4), [], `${words[0]} by time`);
    await page.close();
  }
});

async function openFile(file) {
  const page = await browser.chromium.newPage();
  await page.goto(`file://${file}`);
  return page;
}

test('the text of pictures stays apart, and the violation is whole', async () => {
  const file = join(folder, 'picture.svg');
  for (const words of [...findings.map(([, name]) => [scenario(name), '--why']), storm]) {
    execFileSync(command, ['report', ...words, '--format', 'svg', '-o', file], {stdio: 'pipe'});
    const page = await openFile(file);
    assert.deepEqual((await faultsIn(page, 'svg')).slice(0, 5), [], words[0]);
    if (words !== storm) assert.equal((await page.locator('.badtext').allTextContents()).join(' '), await page.title());
    await page.close();
  }
});

test('the text of a small picture stays apart', async () => {
  const out = join(folder, 'hunt');
  const words = ['vsr', '--defect', 'commit-without-quorum', '--replicas', '7', '--seed', '1', '--jobs', '1', '--shrink-runs', '50'];
  execFileSync(command, ['hunt', ...words, '--expect-finding', '--out', out], {stdio: 'pipe'});
  const [group] = readdirSync(join(out, 'groups'));
  const page = await openFile(join(out, 'groups', group, 'story.svg'));
  assert.ok((await page.locator('text').count()) > 3);
  assert.deepEqual(await faultsIn(page, 'svg'), []);
  await page.close();
});

test('the page of a hunt agrees with the terminal, and leads to its finding from another directory', async () => {
  const out = join(folder, 'a hunt #1');
  const words = ['vsr', '--defect', 'restarts-empty', '--strategy', 'quorums', '--no-faults', 'delay', '--seed', '3', '--jobs', '1', '--shrink-runs', '20'];
  execFileSync(command, ['hunt', ...words, '--expect-finding', '--out', out], {stdio: 'pipe'});
  const file = join(mkdtempSync(join(folder, 'pages')), 'hunt.html');
  execFileSync(command, ['report', out, '-o', file], {stdio: 'pipe'});
  const page = await openFile(file);
  const text = await page.locator('.hunt').innerText();
  const state = JSON.parse(readFileSync(join(out, 'progress.jsonl'), 'utf8').trim().split('\n').pop());
  const rate = Number(text.match(/runs per second\s+([\d.,]+)/)[1].replace(',', ''));
  assert.ok(Math.abs((rate * (state.seconds - state.shrink_seconds)) / state.runs - 1) < 0.06, `${rate} runs per second`);
  const faults = await page.locator('.coverage', {hasText: 'Fault types'}).innerText();
  assert.match(faults, /part of another fault:.* restart \(targeted-crash\)/);
  assert.doesNotMatch(faults, /Never reached:.*(restart|delay)/);
  await page.getByRole('link', {name: 'Open the report'}).click();
  assert.match(await page.locator('.page-head .outcome').innerText(), /violated in step/);
  await page.close();
});

test('a finding of binaries opens on its chosen lines', async () => {
  const script = 'for i in 1 2 3 4 5 6 7 8 9; do sleep 0.01; done; echo ERROR the lease is gone; sleep 0.01; exit 7';
  const cluster = join(folder, 'cluster.json');
  writeFileSync(cluster, JSON.stringify({name: 't', timeout: '100ms', roles: [{name: 'node', command: script}]}));
  const out = join(folder, 'binaries');
  execFileSync(command, ['hunt', '--cluster', cluster, '--runs', '1', '--seed', '1', '--expect-finding', '--out', out], {stdio: 'pipe'});
  const [group] = readdirSync(join(out, 'groups'));
  const page = await browser.open(readFileSync(join(out, 'groups', group, 'story.html'), 'utf8'));
  assert.match(await page.locator('.story-panel').innerText(), /ERROR the lease is gone/);
  const labels = (await page.locator('.label.step').allTextContents()).join('\n');
  assert.match(labels, /ERROR the lease/);
  assert.ok(labels.split('wake#').length <= 2, labels);
  assert.deepEqual(page.complaints, []);
  await page.close();
});

test('the page has the rows that the terminal prints, and the headline once', async () => {
  const file = scenario('abd/new-old-inversion');
  const terminal = spawnSync(command, ['replay', file], {encoding: 'utf8'}).stdout;
  const page = await browser.open(reportOf(file));
  const rows = await page.locator('.story .what').allInnerTexts();
  const words = (text) => text.replace(/\s+/g, ' ').trim();
  assert.ok(rows.length > 5);
  // The terminal wraps the cells of a row side by side, so only their starts are in one piece.
  const starts = terminal.split('\n').filter((line) => /^  [ !x] +(\d+ |\.\.\. )|^  ! /.test(line));
  const events = rows.map((row) => words(row.split('\n')[0]).slice(0, 24));
  assert.deepEqual(events.filter((event) => !words(terminal).includes(event)), []);
  assert.ok(rows.length >= starts.length, `${rows.length} rows, ${starts.length} in the terminal`);
  const headline = terminal.split('\n')[1].trim();
  assert.equal((await page.locator('body').innerText()).split(headline).length, 2, headline);
  await page.getByRole('button', {name: 'Client history'}).click();
  assert.match(await page.locator('.history').textContent(), /c0: write new, never answered/, 'without the messages of its row');
  await page.close();
});

test('the diagram of a stuck run opens without the repetitions of its loop', async () => {
  const page = await browser.open(reportOf(scenario('vsr/partial-partition-quorum-loss')));
  const [, shown, all] = (await page.locator('[aria-pressed=true]', {hasText: 'Why'}).innerText()).match(/(\d+) of (\d+) steps/);
  assert.ok(2 * Number(shown) < Number(all), `${shown} of ${all}`);
  await page.close();
});

test('with the defect and without', async () => {
  const page = await browser.open(reportOf(scenario('vsr/transfer-truncates-log-to-the-end'), '--without-defect'));
  const text = await page.locator('body').innerText();
  assert.match(text, /with the defect: ✗/);
  assert.match(text, /without the defect: ✓/);
  assert.match(text, /Identical for 27 steps/);
  assert.deepEqual(page.complaints, []);
  await page.close();
});

test('a seed and a trace are shown without their defect, with a command that replays that run', () => {
  const seed = ['6315769506026197127', '--defect', 'transfer-truncates-log'];
  const trace = join(folder, 'run.trace.jsonl');
  spawnSync(command, ['replay', ...seed, '--trace', trace]);
  const env = {...process.env, PATH: `${dirname(command)}:${process.env.PATH}`};
  for (const words of [seed, [trace]]) {
    const [, packed] = reportOf(...words, '--without-defect').match(/id="data">([^<]*)/);
    const [first, second] = JSON.parse(gunzipSync(Buffer.from(packed, 'base64')).toString().split('\n')[0]).runs;
    assert.ok(first.violation);
    assert.equal(second.violation, null);
    assert.deepEqual(second.steps.text.slice(0, 20), first.steps.text.slice(0, 20));
    const input = second.commands.map(({line}) => line).join('\n');
    assert.match(execFileSync('sh', {input, env, encoding: 'utf8'}), new RegExp(`No violation in ${second.steps.at.length} steps`));
  }
  assert.throws(() => reportOf('1', '--events', '50', '--without-defect'), /has no planted defect/);
});

test('a history has the operations and errors that the clients saw', async () => {
  const [node, file] = [join(folder, 'node.py'), join(folder, 'forgets.json')];
  const lines = [
    'import stampede',
    'class Forgets(stampede.Node):',
    '    def on_request(self, request):',
    '        if request["type"] == "write": self.env.reply(request)',
    '        else: self.env.reply_error(request, "key-does-not-exist" if request["from"] == 1 else "precondition-failed")',
    'stampede.serve(Forgets, name="forgets", workload="kv")',
  ];
  writeFileSync(node, lines.join('\n'));
  const operations = [{type: 'cas', from: 5, to: 6}, {type: 'write', value: 1}, {type: 'cas', from: 1, to: 2}];
  const steps = operations.flatMap((one) => [{invoke: {...one, key: 'k7'}}, {run: '10ms'}]);
  writeFileSync(file, JSON.stringify({version: 3, protocol: 'forgets', cluster: {replicas: 1, clients: 1}, steps, expect: {violation: 'linearizability'}}));
  const page = await browser.open(reportOf(file, '--node', `python3 ${node}`));
  await page.getByRole('button', {name: 'Client history'}).click();
  const text = await page.locator('.history').textContent();
  assert.match(text, /fits no order: c0 cas k7 1 2 → key-does-not-exist/);
  assert.match(text, /cas k7 5 6 → precondition-failed/);
  assert.doesNotMatch(text, /differed|read -> nil/);
  await page.close();
});

test('a history made by hand', async () => {
  const history = join(folder, 'history.jsonl');
  writeFileSync(
    history,
    ['{"stampede_history": 1, "model": "cas-register"}', '{"process": 0, "type": "invoke", "f": "write", "value": 1}', '{"process": 0, "type": "ok", "f": "write"}', '{"process": 1, "type": "invoke", "f": "read"}', '{"process": 0, "type": "invoke", "f": "cas", "value": [3, 4]}', '{"process": 0, "type": "fail", "f": "cas"}', '{"process": 1, "type": "ok", "f": "read", "value": 2}', ''].join('\n'),
  );
  const file = join(folder, 'history.html');
  assert.throws(() => execFileSync(command, ['check', history, '--report', file], {stdio: 'pipe'}), {status: 1});
  const page = await browser.open(readFileSync(file, 'utf8'));
  assert.match(await page.locator('body').innerText(), /This operation fits no order: 1 read → 2/);
  assert.match(await page.locator('.history').textContent(), /cas 3 4 → no match/);
  assert.deepEqual(page.complaints, []);
  await page.close();
});

test('a cycle of transactions, with its inferred orders', async () => {
  const key = '<b>a';
  const steps = [[['w', key, 10], ['w', 'b', 20]], [['w', key, 11]], [['w', 'b', 21]], [['r', key, 11], ['r', 'b', 20]], [['r', key, 10], ['r', 'b', 21]]];
  const [history, file] = [join(folder, 'fork.jsonl'), join(folder, 'fork.html')];
  writeFileSync(history, steps.map((value, process) => JSON.stringify({process, type: 'ok', f: 'txn', value})).join('\n'));
  assert.equal(spawnSync(command, ['check', history, '--consistency=snapshot-isolation', '--report', file]).status, 1);
  const page = await browser.chromium.newPage();
  await page.goto(`file://${file}`);
  const picture = page.getByRole('img', {name: 'the cycle'}).first();
  assert.equal(await picture.locator('rect').count(), 4);
  assert.equal(await picture.locator('path.rw').count(), 2);
  const cutOff = await picture.evaluate((svg) => [...svg.querySelectorAll('text')].filter((text) => text.getBoundingClientRect().right > svg.getBoundingClientRect().right).length);
  assert.equal(cutOff, 0);
  assert.match(await page.locator('body').innerText(), /T1 wrote <b>a before T2 did, since T4 read b = 20, and T4 read <b>a = 11/);
  await page.close();
});

test('the notes of a scenario stay beside their steps', async () => {
  const page = await browser.open(reportOf(scenario('vsr/all-lose-power')));
  const notes = await page.locator('.note').evaluateAll((all) =>
    all.map((note) => {
      const row = document.querySelector(`.row[data-step="${note.dataset.step}"]`) ?? note;
      return {text: note.title, drift: Math.abs(note.getBoundingClientRect().top - row.getBoundingClientRect().top)};
    }),
  );
  assert.ok(notes.length > 0);
  assert.deepEqual(notes.filter(({drift}) => drift > 100), []);
  await page.close();
});

test('a random walk shows early timers', async () => {
  const page = await browser.open(reportOf('6315769506026197127', '--defect', 'transfer-truncates-log'));
  assert.match(await page.locator('.story-panel').innerText(), /timer, early/);
  assert.equal(await page.locator('.note').count(), 0, 'nobody has written a note');
  await page.getByRole('searchbox').fill('status: view-change'); // only in the state of a replica
  await page.keyboard.press('Enter');
  await page.waitForURL(/#step=/, {timeout: 10_000});
  await page.close();
});
