import { expect } from '@playwright/test';
import type { ChallengeView } from '../../shared/model/challenge.ts';
import { openScreen } from './lab/screen.ts';
import { test } from './layout/test.ts';

const lab = 'microovn-1';
const clientGoal = { id: 'client', text: 'A client on each node gets its work done', isMet: true, seen: '' } as const;
const failure = {
  node: 'node-2',
  command: 'ovn-nbctl --timeout=4 --wait=sb sync\novn-sbctl --timeout=4 find Address_Set name="q.c7a30e26e003.69"',
  error: 'ovn-sbctl: tcp:172.28.8.11:6642: database connection failed ()',
};
const marginGoal = { id: 'margin', text: 'The lab can lose any 1 node again', isMet: true, seen: '' } as const;
const running: ChallengeView = {
  lab,
  recipe: 'microovn',
  level: 'medium',
  seed: 2,
  state: 'running',
  error: null,
  at: 0,
  report: 'Changes take effect on most nodes.',
  goals: [clientGoal, { ...marginGoal, isMet: false, seen: 'Without node-1, it does not go on.', failure }],
  checkedAt: 1,
  lostNodes: [],
  hints: [],
  ending: null,
};
const why = 'A paused ovn-northd translates nothing, so changes never reach the Southbound.';
const repair = ['node-1', 'node-2'].map((node) => `quorate exec ${lab} ${node} -- ovn-appctl -t ovn-northd resume`);
const solved: ChallengeView = {
  ...running,
  state: 'solved',
  goals: [clientGoal, marginGoal],
  ending: {
    at: 2,
    causes: [{ name: 'paused', title: 'northd is paused', warning: '', repair, steps: [{ why, commands: repair }] }],
    typed: [],
    next: { recipe: 'etcd', title: 'etcd', level: 'hard', seed: 3 },
  },
};

test("a challenge shows a client's failure, explains its repair, and leads to the next one", async ({ page }) => {
  const server = await openScreen(page);
  const pane = page.getByRole('region', { name: 'Challenge' });
  server.send('challenge', { ...running, lostNodes: ['node-3'] });
  await expect(pane).toContainText('Disconnecting node-3');
  server.send('challenge', running);
  await expect(pane).toContainText(/The client on node-2 ran.*find Address_Set.*database connection failed/s);
  const check = (await pane.getByRole('button', { name: 'Check', exact: true }).boundingBox())!;

  server.send('challenge', solved);
  await expect(pane.getByRole('group', { name: 'How an operator repairs it' })).toContainText(
    /translates nothing.*On node-1 and node-2.*ovn-northd resume/s,
  );
  await page.mouse.click(check.x + check.width / 2, check.y + check.height / 2);
  await page.getByRole('button', { name: 'Start', exact: true }).click();
  await expect
    .poll(() => server.calls.find(({ name }) => name === 'challenge.start')?.input)
    .toEqual({ recipe: 'etcd', level: 'hard', seed: 3 });
});
