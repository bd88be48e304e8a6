// No label covers another or leaves its drawing, and the violation's text is whole.
import assert from 'node:assert/strict';
import {after, before, test} from 'node:test';
import {hunt, recorded} from './hunts.mjs';
import {faultsIn, faultsOfDiagram} from './labels.mjs';
import {Browser, html} from './page.mjs';
import {crowded} from './runs.mjs';

let browser;
before(async () => (browser = await Browser.start()));
after(() => browser.stop());

const groups = [
  ['three replicas, the first guilty', {replicas: 3, clients: 1, guilty: 0}],
  ['seven replicas, the last client guilty', {replicas: 7, clients: 4, guilty: 10}],
];
const phone = {viewport: {width: 390, height: 800}};

// Whether all of `inner` can be seen in `outer` without scrolling.
async function inView(inner, outer) {
  const [a, b] = [await inner.boundingBox(), await outer.boundingBox()];
  return a.x >= b.x && a.y >= b.y && a.x + a.width <= b.x + b.width && a.y + a.height <= b.y + b.height;
}

for (const [title, group] of groups) {
  const {page: data, blocks} = crowded(group);
  const [run] = data.runs;

  test(`${title}: labels stay apart in every view`, async () => {
    const page = await browser.open(html(data, blocks));
    assert.deepEqual(await faultsOfDiagram(page), [], 'by steps');
    for (const [key, view] of [['t', 'by time'], ['w', 'causes by time'], ['t', 'causes by steps']]) {
      await page.keyboard.press(key);
      assert.deepEqual(await faultsOfDiagram(page), [], view);
    }
    await page.keyboard.press('w');
    await page.locator('.find').fill('StartViewChange');
    await page.keyboard.press('Enter');
    await page.locator('.diagram').press('Enter');
    assert.equal(await page.locator('.label[data-message]', {hasText: /^StartViewChange#\d+$/}).count(), 1);
    assert.deepEqual(await faultsOfDiagram(page), [], 'with a chosen message');
    await page.emulateMedia({media: 'print'});
    await page.evaluate(() => dispatchEvent(new Event('beforeprint')));
    assert.deepEqual(await faultsOfDiagram(page), [], 'printed');
    assert.deepEqual(page.complaints, []);
    await page.close();
  });

  test(`${title}: steps, faults and notes keep their labels`, async () => {
    const page = await browser.open(html(data, blocks), {viewport: {width: 1440, height: 3000}});
    const texts = await page.locator('.canvas text').allTextContents();
    for (const {text} of run.moments) assert.ok(texts.includes(text), text);
    assert.equal(await page.locator('.label.fault').count(), run.spans.length);
    const steps = await page.locator('.label.step').evaluateAll((all) => new Set(all.map((one) => one.dataset.step)).size);
    assert.equal(steps, run.steps.at.length);
    const cut = page.locator('.label.step', {hasText: 'W\u2026'}).first();
    assert.match(await cut.locator('title').textContent(), /^W{90}#/, 'a label that is cut has all in its tooltip');
    assert.deepEqual(await page.locator('.note').evaluateAll((all) => all.map((note) => note.scrollHeight > note.clientHeight + 1)), [false]);
    assert.match(await page.locator('.note').innerText(), /\(\+3 more\)$/, 'notes that would drift from their step are folded');
    assert.equal((await page.locator('.note').getAttribute('title')).split('\n').length, 4);
    await page.close();
  });

  test(`${title}: the name of the violation is whole and in view`, async () => {
    for (const options of [{}, phone]) {
      const page = await browser.open(html(data, blocks), options);
      const label = page.locator('.diagram .violation');
      assert.deepEqual(await label.allInnerTexts(), [`\u2717 ${run.violation.invariant}`]);
      assert.ok(await label.evaluate((text) => text.scrollWidth <= text.clientWidth && text.scrollHeight <= text.clientHeight));
      assert.ok(await inView(label, page.locator('.diagram')));
      assert.ok(await inView(page.locator('.diagram .marker.guilty'), page.locator('.diagram')));
      assert.deepEqual(await faultsOfDiagram(page), []);
      await page.close();
    }
  });
}

test('beside a run that ends well, the violation can be scrolled to', async () => {
  const [left, right] = [crowded(groups[0][1]), crowded(groups[0][1])];
  const [other] = right.page.runs;
  left.page.runs.push({...other, violation: null, ended: 'done', blocks: {...other.blocks, first: 1 + left.blocks.length}});
  const page = await browser.open(html(left.page, [...left.blocks, ...right.blocks]));
  assert.deepEqual(await faultsOfDiagram(page), []);
  const diagram = page.locator('.diagram').first();
  await diagram.evaluate((element) => (element.scrollTop = element.scrollHeight));
  await page.waitForTimeout(200); // the other side follows
  assert.ok(await inView(page.locator('.violation'), diagram));
  await page.close();
});

test('in a history, labels stay apart and the operation that fits nowhere is whole', async () => {
  for (const misfit of [0, 20, 39]) {
    const data = recorded(40);
    const [key] = data.history.keys;
    Object.assign(key, {misfit, conflict: [], order: key.operations.map((_, index) => index).filter((index) => index !== misfit)});
    key.states = key.order.map((index) => `WWWWWWWWWWWW${index}`);
    key.operations.forEach((operation, index) => Object.assign(operation, {client: `c${index % 8}`, end: operation.call + 20, text: `write ${'W'.repeat(80)}`}));
    Object.assign(key.operations[misfit], {text: 'read', answer: `${'one of many values, '.repeat(9)}the end`});
    const page = await browser.open(html(data));
    assert.deepEqual(await faultsIn(page, '.history-canvas'), []);
    const lines = page.locator('.misfit .operation-text');
    assert.equal((await lines.allTextContents()).join(' '), `\u2717 read \u2192 ${key.operations[misfit].answer}`);
    for (const line of await lines.all()) assert.ok(await inView(line, page.locator('.history-scroll')));
    await page.close();
  }
});

test('the charts of a hunt hold their widest numbers', async () => {
  const data = hunt();
  data.hunt.progress.at(-1).events = 888.88e9;
  const page = await browser.open(html(data));
  assert.deepEqual(await faultsIn(page, '.chart svg'), []);
  await page.close();
});
