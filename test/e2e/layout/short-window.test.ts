import { expect, type Page } from '@playwright/test';
import type { ChallengeView } from '../../../shared/model/challenge.ts';
import { healthy, nodeOn, openScreen } from '../lab/screen.ts';
import { labView } from '../lab/views.ts';
import { walkthroughAt } from '../lab/walkthrough.ts';
import { expectFits, laptopWindow, windows } from './layout.ts';
import { test } from './test.ts';

const lab = 'microovn-1';
const challenge: ChallengeView = {
  lab,
  recipe: 'microovn',
  level: 'easy',
  seed: 1,
  state: 'running',
  error: null,
  at: 0,
  report: 'Since this morning, some of our writes fail.',
  goals: [{ id: 'client', text: 'A client can write on every node', isMet: null, seen: '' }],
  checkedAt: null,
  lostNodes: [],
  hints: [{ kind: 'where', lines: ['Look at node-1.'] }],
  ending: null,
};

async function expectFitsShortWindows(page: Page, where: string): Promise<void> {
  for (const size of [laptopWindow, windows[1]]) {
    await page.setViewportSize(size);
    await expectFits(page, where);
  }
}

test('a short window has room for a terminal, the canvas, an incident, a panel and a pane', async ({ page }) => {
  await page.addInitScript((name) => localStorage.setItem('quorate.firstLab', name), lab);
  const server = await openScreen(page);
  await expect(page.locator('.pane.left')).toContainText('root@node-');
  await expectFitsShortWindows(page, 'the first lab');

  server.push({
    ...labView({ nodes: 3, fate: { 1: 'killed' }, leaders: { cluster: 2, nb: 2, sb: 2 } }),
    warnings: [{ code: 'node/away', node: 'node-1', message: 'node-1 is not running.' }],
  });
  server.walkthrough(walkthroughAt(lab, 0));
  await expect(page.getByRole('heading', { name: 'Look around' })).toBeVisible();
  await nodeOn(page, 'node-2').press('Space');
  const panel = page.getByRole('complementary');
  await expect(panel).toContainText('Replicas');
  await expectFitsShortWindows(page, 'a walkthrough with an incident and a panel');
  expect((await panel.boundingBox())?.height).toBeGreaterThan(200);

  server.walkthrough(null);
  server.push(labView(healthy));
  server.send('challenge', challenge);
  await expect(page.getByRole('button', { name: 'Check', exact: true })).toBeInViewport({ ratio: 1 });
  await expectFitsShortWindows(page, 'a challenge');
});
