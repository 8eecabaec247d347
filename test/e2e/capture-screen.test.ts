import { readFile } from 'node:fs/promises';
import { expect, type Page } from '@playwright/test';
import { buildSequenceDiagram } from '../../electron/features/captures/sequence.ts';
import type { CaptureView, PacketRow } from '../../shared/model/capture.ts';
import type { CallInput } from '../../shared/rpc/rpc.ts';
import { decodeOvnFrames, electionCuts, readRecordedPcap, readRecordedFrames } from '../fakes/captures/election.ts';
import { expectAccessible } from './axe.ts';
import { healthy, nodeOn, openView } from './lab/screen.ts';
import { labView } from './lab/views.ts';
import { test } from './layout/test.ts';

const view = labView(healthy);
const file = readRecordedPcap('election');
const { rows, messages, conversations } = decodeOvnFrames(readRecordedFrames('election'));
const recorded: CaptureView = {
  id: '1',
  request: { nodes: [], network: 'mgmt', filter: 'tcp port 6643' },
  end: null,
  packets: rows.length,
  bytes: file.length,
  firstMicros: rows[0]?.micros ?? null,
  notes: [],
  conversations,
  decoded: ['NB Raft'],
  revision: 1,
};

/** A lab whose backend has the recorded election, and repeats its packets without end. */
async function open(page: Page) {
  const rowAt = (index: number) => ({ ...(rows[index % rows.length] as PacketRow), number: index + 1 });
  const server = await openView(page, view, {
    'capture.packets': (input) => {
      const { from, count } = input as CallInput<'capture.packets'>;
      return Array.from({ length: count }, (_, index) => rowAt(from + index));
    },
    'capture.sequence': (input) =>
      buildSequenceDiagram(messages, electionCuts(), input as CallInput<'capture.sequence'>),
    'capture.file': (input) =>
      (input as CallInput<'capture.file'>).from === 0
        ? { base64: file.subarray(0, 1000).toString('base64'), nextCursor: 1 }
        : { base64: file.subarray(1000).toString('base64'), nextCursor: null },
  });
  server.send('capture', { starting: null, capture: null });
  const show = (change: Partial<CaptureView> = {}) =>
    server.send('capture', { starting: null, capture: { ...recorded, ...change } });
  const inputs = (call: string) => server.calls.filter(({ name }) => name === call).map(({ input }) => input);
  return { server, show, inputs, tab: page.getByRole('tabpanel', { name: 'Capture' }) };
}

test('starts from a node or a link, and shows the error of a filter at its field', async ({ page }) => {
  const { server, inputs } = await open(page);
  await nodeOn(page, 'node-2').click({ button: 'right' });
  await page.getByRole('menuitem', { name: 'Capture packets…' }).click();
  const dialog = page.getByRole('dialog', { name: 'Capture packets' });
  server.answers['capture.start'] = () => {
    throw { code: 'input/invalid', message: 'tcpdump: <b>no</b>', field: 'filter' };
  };
  await dialog.getByLabel('Filter').fill('port $x');
  await expect(dialog).toContainText(`quorate capture ${view.name} node-2 'port $x'`);
  await page.keyboard.press('Enter');
  await expect(dialog.getByLabel('Filter')).toHaveAccessibleDescription('tcpdump: <b>no</b>');
  await dialog.getByRole('button', { name: 'Cancel' }).click();

  server.answers['capture.start'] = () => null;
  await nodeOn(page, 'node-1').click({ position: { x: 8, y: 8 } });
  await nodeOn(page, 'node-3').click({ position: { x: 8, y: 8 }, modifiers: ['ControlOrMeta'] });
  await page.getByRole('button', { name: 'Capture packets…' }).click();
  await dialog.getByLabel('Network').selectOption('Underlay');
  await dialog.getByRole('button', { name: 'Start capture' }).click();
  await expect(dialog).toBeHidden();
  expect(inputs('capture.start')).toEqual([
    { lab: view.name, nodes: ['node-2'], filter: 'port $x', seconds: 600 },
    { lab: view.name, nodes: ['node-1', 'node-3'], link: true, network: 'underlay', seconds: 600 },
  ]);
});

test('draws only the packets in view, follows the newest until the user scrolls, and saves', async ({ page }) => {
  const { show, tab, inputs } = await open(page);
  const numbered = (number: number) => tab.locator(`[aria-rowindex="${number + 1}"]`);
  show({ packets: 199_000 });
  await expect(numbered(199_000)).toBeInViewport();
  expect(await tab.getByRole('row').count()).toBeLessThan(100);
  await tab.getByRole('region').press('Home');
  await expect(numbered(1)).toContainText('append_request: heartbeat, term 3');
  show({ packets: 200_000, end: { reason: 'limit', text: 'The limit was reached.', dropped: 7 } });
  await expect(tab).toContainText('The limit was reached. 7 packets are missing');
  await expect(numbered(1)).toBeInViewport();
  await tab.getByRole('button', { name: 'Go to the newest' }).click();
  await expect(numbered(200_000)).toBeInViewport();

  const [download] = await Promise.all([
    page.waitForEvent('download'),
    tab.getByRole('button', { name: 'Save' }).click(),
  ]);
  expect([download.suggestedFilename(), file.equals(await readFile(await download.path()))]).toEqual([
    `${view.name}.pcap`,
    true,
  ]);
  await tab.getByRole('button', { name: 'Close the capture' }).click();
  await expect.poll(() => inputs('capture.discard')).toHaveLength(1);
});

test('draws an election, and for encrypted packets only who sent how much', async ({ page }) => {
  const { show, tab } = await open(page);
  show({ decoded: [], conversations: conversations.map((one) => ({ ...one, encrypted: true })) });
  await tab.getByRole('button', { name: 'Sequence' }).click();
  await expect(tab).toContainText('These packets are encrypted');
  await tab.getByRole('button', { name: 'Show who sent how much' }).click();
  await expect(tab.getByRole('row', { name: /NB Raft encrypted node-3 node-1/ })).toBeVisible();

  show({ id: '2' });
  await tab.getByRole('button', { name: 'Sequence' }).click();
  const arrows = tab.getByRole('listitem');
  await expect(arrows.filter({ hasText: 'node-3: leader, term 4' })).toContainText('lost in the cut');
  await expect(arrows.filter({ hasText: 'vote_reply' })).toHaveText([
    /node-1 to node-3.*pre-vote, granted/s,
    /granted, term 4/,
  ]);
  await tab.getByLabel('Show heartbeats').check();
  await tab.getByRole('button', { name: /^Show earlier messages/ }).click();
  await expect(arrows).toHaveCount(messages.length);
  await tab.getByLabel('Show heartbeats').uncheck();
  await expect(arrows.last()).toContainText('routine messages');
});

test('axe finds no problem in a capture', async ({ page }) => {
  const { show, tab } = await open(page);
  show({ end: { reason: 'gone', text: 'node-1 has stopped.', dropped: 0 } });
  for (const [name, text] of [
    ['Packets', 'heartbeat'],
    ['Sequence', 'vote_reply'],
    ['Traffic', 'kB'],
  ] as const) {
    await tab.getByRole('button', { name, exact: true }).click();
    await expect(tab.getByRole('region')).toContainText(text);
    await expectAccessible(page, name);
  }
  await tab.getByRole('button', { name: 'New…' }).click();
  await expectAccessible(page, 'the dialog');
});
