import { expect, type Page } from '@playwright/test';
import type { LabEvent } from '../../shared/model/event.ts';
import type { HistoryAct, HistoryEntry } from '../../shared/model/history.ts';
import type { LabView } from '../../shared/model/lab.ts';
import { buildWritingView } from '../fakes/shared/writing.ts';
import { expectAccessible } from './axe.ts';
import { expectOneStory, recordCard } from './card-record.ts';
import { LabPage } from './lab-page.ts';
import { healthy, openView } from './lab/screen.ts';
import { labView, type Shape } from './lab/views.ts';
import { test } from './layout/test.ts';

const takenOver = { cluster: 2, nb: 2, sb: 3 };

/** Opens a lab whose node-1 led all databases until it was killed `agoMs` ago, while a client was writing. */
async function openAfterKill(page: Page, agoMs: number) {
  const killedAt = Date.now() - agoMs;
  const view = (shape: Partial<Shape>, more: Partial<LabView> = {}): LabView => {
    const { nodes, databases, ...rest } = labView({ ...healthy, ...shape });
    return {
      ...rest,
      nodes: nodes.map((node) => (node.state === 'stopped' ? { ...node, since: killedAt } : node)),
      databases: databases.map((database) => ({ ...database, electionTimer: 16_000 })),
      ...more,
    };
  };
  const leads = (afterMs: number, id: string, node?: string): LabEvent => ({
    timestamp: new Date(killedAt + afterMs).toISOString(),
    type: 'database',
    action: node === undefined ? 'no-leader' : 'leader',
    actor_id: id,
    actor_name: id,
    attributes: node === undefined ? {} : { node },
  });
  const did = (verb: HistoryAct['verb'], at: number): HistoryEntry => {
    const act = { verb, nodes: ['node-1'] };
    return { id: verb, kind: 'action', title: verb, state: 'done', rows: [], startedAt: at, endedAt: at, act };
  };
  const server = await openView(page, view({}));
  const entries = [did('kill', killedAt)];
  const write = (to: number | null) =>
    server.send('writing', buildWritingView({ lastPause: { from: killedAt, to: to && killedAt + to } }));
  server.send('history', { entries });
  await recordCard(page);
  const ids = ['cluster', 'nb', 'sb'];
  server.record([...ids.map((id) => leads(-5000, id, 'node-1')), ...ids.map((id) => leads(100, id))]);
  server.record([leads(1500, 'cluster', 'node-2')]);
  server.push(view({ fate: { 1: 'killed' }, leaders: { cluster: 2, nb: null, sb: null } }));
  write(null);
  return {
    failOver() {
      server.record([leads(12_900, 'sb', 'node-3'), leads(16_200, 'nb', 'node-2')]);
      server.push(view({ fate: { 1: 'killed' }, leaders: takenOver }));
      write(16_300);
    },
    start() {
      const since = Date.now();
      server.send('history', { entries: [...entries, did('start', since)] });
      const recovering = [{ node: 'node-1', from: 'start', since, until: since + 60_000 }] as const;
      const warnings = [
        { code: 'replica/stopped', node: 'node-1', message: 'OVN NB is not up yet.', recoversFrom: 'start' },
      ] as const;
      server.push(view({ fate: { 1: 'silent' }, leaders: takenOver }, { recovering, warnings }));
    },
    catchUp: (more: Partial<LabView> = {}) => server.push(view({ leaders: takenOver }, more)),
  };
}

test('during a wait, Now names the running timer, and nothing is explained yet', async ({ page }) => {
  await openAfterKill(page, 2000);
  const { incident } = new LabPage(page);
  await expect(incident.getByRole('heading', { level: 2 })).toHaveText(/^Writes have stopped for \d+\ss$/);
  await expect(incident.getByRole('group', { name: 'Now' })).toContainText(
    /Waiting for a new leader of OVN NB.*The election timer of OVN NB\s*\d+ of 16\ss/s,
  );
  await expect(incident).not.toContainText('Why');
});

test('one card goes from the outage to Recovered, with one duration, until it is dismissed', async ({ page }) => {
  const lab = await openAfterKill(page, 30_000);
  const { incident, strip } = new LabPage(page);
  const now = incident.getByRole('group', { name: 'Now' });
  lab.failOver();
  await expect(incident).toContainText(
    /^Writes stopped for 16.3\ss; none lost.*\+16.3\ss\s*Writes resumed\s*Why 16.3\ss\?/s,
  );
  await expect(strip).toContainText('Last outage 16.3 s');
  const repairedAt = Date.now();
  lab.start();
  await expect(incident.getByRole('listitem').last()).toContainText('You started node-1');
  await expect(incident.getByRole('listitem').first()).toHaveText(/1\s*You killed node-1\s*It was the leader/);
  await expect(now).toContainText(/node-1 is catching up.*There is nothing to do.*of 60\ss/s);
  lab.catchUp();
  await expect(now).toContainText('Recovered');
  await expectOneStory(page, { repairedAt, repairs: /^Start node-1$/ });
  await expectAccessible(page, 'a recovered incident');
  lab.catchUp({ warnings: [{ code: 'replica/paused', node: 'node-2', message: 'It is paused.' }] });
  await expect(incident.getByRole('heading', { level: 2 })).toHaveText('node-2 does not apply writes');
  lab.catchUp();
  await page.evaluate(() => (location.hash = '#/'));
  await expect(incident).toHaveCount(0);
  await page.goBack();
  await incident.getByRole('button', { name: 'Dismiss' }).click();
  await expect(incident).toHaveCount(0);
});

test('in a low window, older reactions fold, and the title, Now and the button stay in view', async ({ page }) => {
  await page.setViewportSize({ width: 1280, height: 600 });
  (await openAfterKill(page, 30_000)).failOver();
  const { incident } = new LabPage(page);
  const earlier = incident.getByRole('button', { name: /earlier reactions$/ });
  const parts = [
    incident.getByRole('heading', { level: 2 }),
    earlier,
    incident.getByRole('group', { name: 'Now' }),
    incident.getByRole('button', { name: 'Start node-1' }),
  ];
  for (const part of parts) await expect(part).toBeInViewport({ ratio: 1 });
  await expect(incident.getByText('Writes stopped', { exact: true })).toHaveCount(0);
  await earlier.click();
  await expect(incident.getByText('Writes stopped', { exact: true })).toBeVisible();
});
