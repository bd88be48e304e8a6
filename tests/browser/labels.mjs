// Measures the text of drawings as the browser has laid it out.

// Runs in the page. Answers with what is wrong: the elements of `labels` that cover each other, or
// that leave the element of `frame` around them.
function measure([frame, labels]) {
  const SLACK = 0.5; // pixels, for rounding
  const faults = [];
  for (const drawing of document.querySelectorAll(frame)) {
    const edge = drawing.getBoundingClientRect();
    const boxes = [...drawing.querySelectorAll(labels)]
      .map((label) => {
        const {left, right, top, bottom} = label.getBoundingClientRect();
        const words = [...label.childNodes].filter((node) => node.localName !== 'title').map((node) => node.textContent);
        return {left, right, top, bottom, text: JSON.stringify(words.join('').slice(0, 60))};
      })
      .filter((box) => box.right > box.left)
      .sort((a, b) => a.top - b.top);
    boxes.forEach((box, index) => {
      if (Math.max(edge.left - box.left, box.right - edge.right, edge.top - box.top, box.bottom - edge.bottom) > SLACK) faults.push(`${box.text} leaves the drawing`);
      for (const other of boxes.slice(index + 1)) {
        if (other.top > box.bottom - SLACK) break;
        if (Math.min(box.right, other.right) - Math.max(box.left, other.left) > SLACK) faults.push(`${box.text} covers ${other.text}`);
      }
    });
  }
  return faults;
}

export const faultsIn = (page, frame, labels = 'text') => page.evaluate(measure, [frame, labels]);

const frames = (page) => page.evaluate(() => new Promise((ready) => requestAnimationFrame(() => requestAnimationFrame(ready))));

// A diagram draws only what is near the view, so this scrolls through it, `most` screens at most.
export async function faultsOfDiagram(page, most = 12) {
  const diagram = page.locator('.diagram').first();
  await diagram.evaluate((element) => (element.scrollLeft = element.scrollWidth)); // the step numbers float until then
  await frames(page);
  const faults = new Set(await faultsIn(page, '.heads', '.head'));
  const {height, all} = await diagram.evaluate((element) => ({height: element.clientHeight, all: element.scrollHeight}));
  for (let top = 0; top < all; top += Math.max(height + 600, all / most)) {
    await diagram.evaluate((element, to) => (element.scrollTop = to), top);
    await frames(page);
    for (const fault of await faultsIn(page, '.canvas', 'text, .note, .violation')) faults.add(fault);
  }
  return [...faults];
}
