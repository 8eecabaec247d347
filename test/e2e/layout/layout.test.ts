import { expect, test } from '@playwright/test';
import { faultsOf } from './layout.ts';

const narrow = 'width: 60px; white-space: nowrap';
const text = 'A rather long line of text';
const far = '<button style="margin-left: 300px">Run</button>';

const wrong: readonly (readonly [fault: string, page: string])[] = [
  ['is out of sight', `<div style="${narrow}; overflow: hidden">${far}</div>`],
  ['is out of sight', '<button style="position: fixed; top: 2000px">Run</button>'],
  ['is cut off', '<div style="height: 12px; overflow: hidden"><input></div>'],
  ['is covered by', '<button>Run</button><div style="position: absolute; inset: 0"></div>'],
  ['overflows', `<p style="${narrow}">${text}</p>`],
  ['is cut off by', `<p style="${narrow}; overflow: hidden">${text}</p>`],
  ['has an ellipsis, but no tooltip', `<p style="${narrow}; overflow: hidden; text-overflow: ellipsis">${text}</p>`],
  ['wraps within node-2', '<p style="width: 7ch; font: 10px monospace">a node-2</p>'],
  ['wraps within Corosync', '<p style="width: 7ch; font: 10px monospace; overflow-wrap: anywhere">Corosync</p>'],
  ['are printed over each other', `<p style="margin: 0">${text}</p><p style="margin: -14px 0">${text}</p>`],
  ['a terminal has only 1 rows', `<div class="pane left"><div class="xterm-rows"><div>${text}</div></div></div>`],
  ['the canvas has only', '<div class="canvas"><main data-region="canvas" style="height: 100px"></main></div>'],
  ['scrolls in only 40 pixels', `<div style="height: 40px; overflow: auto">${`<p>${text}</p>`.repeat(5)}</div>`],
];

for (const [index, [fault, html]] of wrong.entries())
  test(`the check finds fault ${index + 1}: ${fault}`, async ({ page }) => {
    await page.setContent(html);
    expect(await faultsOf(page)).toContainEqual(expect.stringContaining(fault));
  });

test('the check accepts what can be scrolled to, and an ellipsis with a tooltip', async ({ page }) => {
  await page.setContent(`
    <div style="${narrow}; overflow: auto">${text} ${far}</div>
    <p style="${narrow}; overflow: hidden; text-overflow: ellipsis" title="${text}">${text}</p>
    <button style="margin-top: 2000px">Next</button>`);
  expect(await faultsOf(page)).toEqual([]);
});
