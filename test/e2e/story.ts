import { writeFile } from 'node:fs/promises';
import { expect, test, type Page } from '@playwright/test';
import type { NodeAction } from '../../shared/model/node-action.ts';
import type { BackendClient } from '../../shared/rpc/client.ts';
import { explainUnhealthy } from '../../shared/verdict/health.ts';
import { expectOneStory, recordCard } from './card-record.ts';
import { LabPage } from './lab-page.ts';
import { leaderOf } from './runs.ts';

/** In these recipes nobody takes over, so that writes only resume with the repair. */
const withoutFailover = ['postgres', 'openattic', 'ovn-active-backup'];
const withManager = ['ovn-pacemaker', 'patroni', 'valkey'];
const withElections = ['microovn', 'ovn-raft', 'lxd', 'incus', 'incus-ovn', 'etcd'];

/** A way to break the leader, and the card's repair for it. */
interface Break {
  readonly name: string;
  readonly inject: (client: BackendClient, lab: string, leader: string) => Promise<unknown>;
  readonly repair: RegExp;
  /** More than one fault takes the quorum. */
  readonly faultCount?: number;
}

const act = (action: NodeAction) => (client: BackendClient, lab: string, node: string) =>
  client.call('node.act', { lab, node, action });

const breaks: readonly Break[] = [
  { name: 'kill', inject: act('kill'), repair: /^Start node-\d/ },
  {
    name: 'partition',
    inject: (client, lab, node) => client.call('links.partition', { lab, partition: { shape: 'isolate', node } }),
    repair: /^Heal links/,
  },
];

/** Without elections, the return of a paused or disconnected primary is a risky repair, or needs a second one. */
const breaksWithElections: readonly Break[] = [
  { name: 'pause', inject: act('pause'), repair: /^Resume node-\d/ },
  { name: 'disconnect', inject: act('cut'), repair: /^Reconnect node-\d/ },
  {
    name: 'kill two',
    inject: (client, lab, node) =>
      Promise.all([node, node === 'node-1' ? 'node-2' : 'node-1'].map((one) => act('kill')(client, lab, one))),
    repair: /^Start node-\d/,
    faultCount: 2,
  },
];

/** Logs what the backend says about a lab, to explain a false state. Returns the function that stores the log. */
export function logViews(client: BackendClient, lab: string, file = 'views.log'): () => Promise<void> {
  const lines: string[] = [];
  const unsubscribe = client.subscribe('lab', { lab }, (view) => {
    const { state, recovering, warnings, at } = view;
    const line = JSON.stringify({ state, unhealthy: explainUnhealthy(view), recovering, warnings });
    if (lines.at(-1)?.endsWith(line) !== true) lines.push(`${new Date(at).toISOString()} ${line}`);
  });
  return () => {
    unsubscribe();
    return writeFile(test.info().outputPath(file), lines.join('\n'));
  };
}

/** The recipes whose leader a story can break. */
export const storyRecipes = [...withElections, ...withManager, ...withoutFailover];

/** Lists the ways to break the leader of a recipe. */
export const listBreaks = (recipe: string): readonly Break[] => [
  ...breaks,
  ...(withElections.includes(recipe) ? breaksWithElections : []),
];

/** Breaks the leader of a lab that the page shows with Keep writing on, repairs it, and checks the card. */
export async function playStory(
  client: BackendClient,
  page: Page,
  lab: string,
  recipe: string,
  { inject, repair, faultCount = 1 }: Break,
): Promise<void> {
  const { incident } = new LabPage(page);
  const title = incident.getByRole('heading', { level: 2 });
  const database = (await client.call('recipe.list', {})).find(({ kind }) => kind === recipe)?.drills?.database;
  const leader = await leaderOf(client, lab, database ?? '');
  await recordCard(page);
  const brokenAt = Date.now();
  await inject(client, lab, leader);
  const lastsUntilRepair = withoutFailover.includes(recipe) || faultCount > 1;
  // A client beside a primary that is cut off can go on, and LXD can wait for a paused leader for as long as it lasts.
  const outcome = lastsUntilRepair
    ? /^Writes (have stopped.* \d\d\ss|failed on)/
    : /^Writes (stopped|failed|went on|have stopped for [6-9]\d\ss)/;
  // On a busy machine, a fast election is no longer than a slow write, so the client may not have suffered at all.
  const unnoticedElection = incident
    .filter({ hasText: /became the leader.*The cluster accepts writes/ })
    .filter({ hasNotText: /Writes (have )?stopped/ });
  await expect(title.filter({ hasText: outcome }).or(unnoticedElection).first()).toBeVisible({ timeout: 90_000 });
  // An old primary of Valkey accepts writes until the Sentinels demote it, so its return can be a risky repair.
  const causesSplit = recipe === 'valkey';
  const repairs = causesSplit ? incident : incident.getByRole('group', { name: 'Ways to repair it' });
  const button = repairs.getByRole('button', { name: repair });
  await expect(button).toBeVisible({ timeout: 60_000 });
  const needsConfirmation = (await button.innerText()).endsWith('…');
  expect(causesSplit || !needsConfirmation).toBe(true);
  const repairedAt = Date.now();
  await button.click();
  if (needsConfirmation)
    await page
      .getByRole('dialog')
      .getByRole('button', { name: /anyway/ })
      .click();
  await expect.soft(incident.getByRole('status')).toContainText('Recovered', { timeout: 90_000 });
  await expect.soft(title).toHaveText(/(lost|at risk)$|^node-\d/);
  // An alarm can also follow a recovery that was announced too early.
  await page.waitForTimeout(10_000);
  // A round of heartbeats that began during the fault can still end by marking a member Offline.
  const canRelapse = ['lxd', 'incus', 'incus-ovn'].includes(recipe);
  if (canRelapse) await expect.soft(incident.getByRole('status')).toContainText('Recovered', { timeout: 90_000 });
  await expectOneStory(page, { brokenAt, repairedAt, repairs: repair, faultCount, causesSplit, canRelapse });
  await incident.getByRole('button', { name: 'Dismiss' }).click();
}
