import { readFile } from 'node:fs/promises';
import { expect, type Page } from '@playwright/test';
import { toStoredDrill } from '../../shared/model/drill.ts';
import { toStoredExperiment, type ExperimentReport } from '../../shared/model/experiment.ts';
import type { ResultEntry } from '../../shared/model/result.ts';
import { toStoredWriting } from '../../shared/model/writing.ts';
import { buildWritingView } from '../fakes/shared/writing.ts';
import { expectAccessible } from './axe.ts';
import { drillRun } from './lab/drill-run.ts';
import { splitBrain } from './lab/experiment-run.ts';
import { healthy, nodeOn, openView } from './lab/screen.ts';
import { changedTimers, changedTimerText } from './lab/timers.ts';
import { labView } from './lab/views.ts';
import { test } from './layout/test.ts';
import { lab } from './shell/stage.ts';

function need<T>(value: T | null | undefined): T {
  if (value == null) throw new Error('A result of the test is incomplete.');
  return value;
}

const now = Date.now();
const [lossy, safe] = [splitBrain('a1', true), splitBrain('b2', false)];
const drill = need(drillRun(3400, true, { timers: changedTimers }).drill);
const kept = need(toStoredDrill(drill));
const slow = { ...kept, lab: 'standby', recipe: 'ovn-pacemaker', leader: 5200, write: 6700, gap: 6790, lost: 2 };
const experiment = (report: ExperimentReport, at: number): ResultEntry => {
  return { kind: 'experiment', id: report.id, lab: report.lab, at, figures: need(toStoredExperiment(report)) };
};
const stop = { how: 'failed', title: 'Drill: pause node-2', cause: 'No write was acknowledged.' } as const;
const results: readonly ResultEntry[] = [
  experiment(lossy, now - 1000),
  experiment(safe, now - 2000),
  { kind: 'drill', id: 'fast', lab: kept.lab, at: now - 3000, figures: kept },
  { kind: 'drill', id: 'run-3', lab: kept.lab, at: now - 4000, figures: null, stop },
  { kind: 'drill', id: 'slow', lab: slow.lab, at: now - 86_400_000, figures: slow },
];

const go = (page: Page, hash: string) => page.evaluate((to) => void (location.hash = to), hash);
const rows = (page: Page) => page.getByRole('navigation', { name: 'List of results' }).getByRole('link');
const answer = (page: Page) => page.getByRole('article').getByRole('heading', { level: 1 });

async function open(page: Page, hash: string) {
  const idOf = (input: unknown) => (input as { id: string }).id;
  const server = await openView(page, labView(healthy), {
    'experiment.report': (input) => [lossy, safe].find(({ id }) => id === idOf(input)),
    'result.report': (input) => (idOf(input) === 'fast' ? { drill } : null),
  });
  server.send('results', results);
  server.labs([lab(kept.lab, ['running', 'running', 'running'])]);
  await go(page, hash);
  return server;
}

async function saved(page: Page, item: string): Promise<string> {
  const download = page.waitForEvent('download');
  await page.getByRole('button', { name: 'Save', exact: true }).click();
  await page.getByRole('menuitem', { name: item }).click();
  return readFile(await (await download).path(), 'utf8');
}

test('the list has the answers of this lab or of all, and the keyboard goes through them', async ({ page }) => {
  const server = await open(page, '#/lab/microovn-1/results');
  await expect(rows(page)).toContainText([
    '80 of 185 writes lost',
    'No write lost',
    'stopped for 1.4 s',
    'drill failed',
  ]);
  await page.getByRole('button', { name: 'All labs' }).click();
  await page.getByRole('combobox', { name: 'Kind' }).selectOption('Drills');
  await expect(rows(page)).toHaveText([/stopped/, /failed/, /2 writes lost.*standby, destroyed/]);
  await rows(page).first().press('ArrowDown');
  await expect(page.getByRole('article')).toContainText(stop.cause);
  await page.keyboard.press('End');
  await expect(page).toHaveURL(/results\/slow$/);
  await expect(rows(page).last()).toBeFocused();
  await expect(page.getByRole('article')).toContainText('Only these figures are left.');
  expect(server.complaints).toEqual([]);
});

test('the report of an experiment is saved as JSON and HTML, and two are compared', async ({ page }) => {
  await open(page, '#/results/a1');
  await expect(page.getByRole('img', { name: /latency/ })).toBeVisible();
  await expect(page.getByRole('table', { name: 'The same test before' })).toContainText('synchronous=true');
  await expectAccessible(page, 'the result of an experiment');
  expect(JSON.parse(await saved(page, 'Save as JSON'))).toEqual(lossy);
  expect(await saved(page, 'Save as HTML')).toContain('80 of 185 acknowledged writes were lost');
  await page.getByRole('button', { name: 'Compare…' }).click();
  await expect(page.getByRole('row')).toHaveText([/Lost/, /^A\s*185\s*80/, /^B\s*105\s*0/]);
  await expect(page.getByRole('img', { name: /latency/ })).toHaveCount(2);
});

test('a drill has its whole report, and those of all labs are compared on one axis and saved', async ({ page }) => {
  await open(page, '#/lab/microovn-1/results/fast');
  await expect(answer(page)).toHaveText('Writes stopped for 1.4 s');
  await expect(page.getByRole('article')).toContainText('node-2 asks for votes, term 4');
  await expectAccessible(page, 'the result of a drill');
  await page.getByRole('button', { name: 'Compare…' }).click();
  const row = (name: string) => page.getByRole('row').filter({ hasText: name });
  await expect(row('standby').getByRole('cell')).toHaveText([/Kill the leader/, '', '6.79 s', '5.20 s', '6.70 s', '2']);
  const widthOf = (name: string) =>
    row(name)
      .locator('.bars > *')
      .evaluateAll((parts) => parts.reduce((sum, part) => sum + part.getBoundingClientRect().width, 0));
  expect((await widthOf('microovn-1')) / (await widthOf('standby'))).toBeCloseTo(1340 / 6700, 1);
  const lines = (await saved(page, 'Save as CSV')).split('\r\n');
  expect(lines[2]).toMatch(/Z,standby,ovn-pacemaker,,kill,node-1,true,recovered,5200,6700,6790,2$/);
});

test('a terminal survives a look at Results, which the palette finds by an old name', async ({ page }) => {
  const server = await open(page, '#/lab/microovn-1');
  await nodeOn(page, 'node-1').dblclick({ position: { x: 4, y: 4 } });
  await expect(page.locator('.xterm').first()).toBeVisible();
  await page.keyboard.press('Control+Shift+P');
  await page.getByRole('dialog').getByRole('combobox').fill('Compare drills');
  await page.keyboard.press('Enter');
  await expect(answer(page)).toHaveText('80 of 185 writes lost');
  await expect(page.locator('.xterm')).toHaveCount(0);
  await page.goBack();
  await page.locator('.xterm').first().click();
  await page.keyboard.type('x');
  await expect.poll(() => server.calls.at(-1)).toEqual({ name: 'typed', input: { node: 'node-1', text: 'x' } });
  expect(server.terminals.size).toBe(1);
});

test('Keep writing leads to its incident, whose title has cause and effect, and a capture is saved with its packets', async ({
  page,
}) => {
  const traffic = [{ from: 'node-1', to: 'node-2', service: 'ARP', encrypted: false, packets: 2, bytes: 84 }];
  const server = await openView(page, labView(healthy), {
    'result.report': (input) => ((input as { id: string }).id === 'packets' ? { traffic } : null),
    'result.file': () => ({ base64: btoa('pcap'), nextCursor: null }),
  });
  const of = { lab: kept.lab, at: now };
  const headlines = [
    { text: 'Cannot lose another node', ground: 'warn', ms: 50_000 },
    { text: 'OVN NB has no quorum', ground: 'danger', ms: 78_000 },
  ];
  const faults = [{ happened: 'node-1 was killed', at: now, quote: 'connection dropped' }];
  const capture = { place: 'on node-1', packets: 2, bytes: 140, hasFailed: false, notes: '' };
  const counts = {
    acknowledged: 2291,
    failed: 4,
    atRisk: 25,
    lost: 1117,
    unchecked: 0,
    longestPause: 1,
    problem: null,
  };
  const writing = { lab: kept.lab, at: now - 5000, until: now + 5000, hasEnded: true, ...counts };
  server.send('results', [
    { kind: 'writing', id: 'counts', lab: kept.lab, at: writing.at, figures: writing },
    {
      kind: 'incident',
      id: 'story',
      ...of,
      figures: { ...of, until: now, isRepaired: true, writes: 'stopped', faults, headlines },
    },
    { kind: 'capture', id: 'packets', ...of, figures: { ...of, ...capture } },
  ]);
  await go(page, '#/results/counts');
  await expect(answer(page)).toHaveText('1,117 of 2,291 writes lost');
  await expect(page.getByRole('article')).toContainText('25 more writes were at risk.');
  await expectAccessible(page, 'Keep writing');
  await page.getByRole('list', { name: 'Incidents in this time' }).getByRole('link').click();
  await expect(page.getByRole('list', { name: 'Headlines' })).toContainText(/has no quorum\s*1 min 18 s/);
  await expect(answer(page)).toHaveText('node-1 was killed: clients could not write');
  await expect(page.getByRole('article')).toContainText(/node-1 was killed\s*connection dropped/);
  await expectAccessible(page, 'an incident');
  await rows(page).filter({ hasText: '2 packets on node-1' }).click();
  await expect(page.getByRole('row', { name: 'ARP' })).toContainText('84 B');
  await expectAccessible(page, 'a capture');
  expect(await saved(page, 'Save as pcap')).toBe('pcap');
});

test('an incident and the Keep writing that has measured it are one entry', async ({ page }) => {
  const server = await openView(page, labView(healthy), { 'result.report': () => null });
  const of = { lab: kept.lab, at: now };
  const outages = [{ from: now, to: now + 49_200 }];
  const client = { sessionAt: now - 5000, lostBefore: 0, outages, failedOn: [], lost: 37, atRisk: 0, isPartial: false };
  const faults = [{ happened: 'node-1 was killed', at: now, quote: null }];
  const headlines = [{ text: 'Cannot lose another node', ground: 'warn', ms: 60_000 }];
  const view = buildWritingView({ startedAt: client.sessionAt, endedAt: now + 90_000, lost: 37, failed: 245 });
  const writing = toStoredWriting(kept.lab, view, now);
  server.send('results', [
    {
      kind: 'incident',
      id: 'story',
      ...of,
      figures: { ...of, until: now + 60_000, isRepaired: true, faults, headlines, client },
    },
    { kind: 'writing', id: 'counts', lab: kept.lab, at: writing.at, figures: writing },
  ]);
  await go(page, '#/results');
  await expect(rows(page)).toHaveText([/Writes stopped for 49.2\ss; 37 lost.*node-1 was killed/s]);
  await expect(page.getByRole('article')).toContainText(
    /Longest without writes\s*49.2\ss.*100 acknowledged, 245 failed/s,
  );
  await page.getByRole('link', { name: '37 of 100 writes lost' }).click();
  await expect(answer(page)).toHaveText('37 of 100 writes lost');
});

test("a drill's report names the timers that differ from their defaults", async ({ page }) => {
  await open(page, '#/lab/microovn-1/results/fast');
  await expect(page.getByRole('article')).toContainText(changedTimerText);
});
