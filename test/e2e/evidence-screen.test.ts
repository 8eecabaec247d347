import { expect } from '@playwright/test';
import type { LabView } from '../../shared/model/lab.ts';
import type { Quote } from '../../shared/model/quote.ts';
import { wrongModeEvidence } from '../fakes/shared/evidence.ts';
import { expectAccessible } from './axe.ts';
import { LabPage } from './lab-page.ts';
import { healthy, nodeOn, openView } from './lab/screen.ts';
import { labView } from './lab/views.ts';
import { test } from './layout/test.ts';

const failure = 'FATAL:  data directory "/var/lib/postgresql/data" has invalid permissions';
const broken = (quote?: Quote): LabView => ({
  ...labView(healthy),
  warnings: [
    {
      code: 'replica/crashing',
      node: 'node-3',
      message: 'PostgreSQL keeps crashing on node-3.',
      ...(quote && { quote }),
    },
  ],
  evidence: wrongModeEvidence,
});

test('the incident card shows what has changed and what is new in the logs, each once', async ({ page }) => {
  const server = await openView(page, broken());
  const { incident } = new LabPage(page);
  await expect(incident.getByRole('region', { name: 'Changed since the deploy' }).getByRole('listitem')).toHaveText([
    /data\s*mode 0700 → 0770\s*node-3/,
    /-#archive_mode = off\s*\+archive_mode = on.*<b>archive<\/b>.*node-\d and node-\d/s,
    /folder removed/,
  ]);
  const logs = incident.getByRole('region', { name: 'New in the logs' });
  await expect(logs).toContainText('node-3 · 12 times in 2 min');
  await expect(logs.getByText('starting as a secondary')).toBeHidden();
  await expectAccessible(page, 'the evidence');

  server.push(broken({ node: 'node-3', text: failure }));
  await expect(logs).not.toContainText('invalid permissions');
  await expect(incident.getByText('invalid permissions')).toHaveCount(1);
  expect(server.complaints).toEqual([]);
});

test("a node's panel shows only its own evidence, and what could not be compared", async ({ page }) => {
  await openView(page, broken());
  await nodeOn(page, 'node-2').click();
  const { side } = new LabPage(page);
  await expect(side.getByRole('region', { name: 'New in the logs' }).getByRole('blockquote')).toHaveText([
    /standby disconnected/,
  ]);
  await expect(side.getByRole('region', { name: 'Changed since the deploy' }).getByRole('listitem')).toHaveCount(2);
  await expect(side.getByRole('region', { name: 'Not compared' })).toContainText('cannot be read');
});

test('a healthy lab shows an informational warning in a folded card', async ({ page }) => {
  const quote = { node: 'node-1', text: 'archive command failed' };
  const message = 'node-1 keeps logging an error.';
  const warning = { code: 'log/repeated-error', node: 'node-1', message, quote, informational: true } as const;
  await openView(page, { ...labView(healthy), warnings: [warning] });
  const { incident } = new LabPage(page);
  await expect(incident).toHaveText('node-1 keeps logging an error');
  await incident.getByRole('heading').click();
  await expect(incident.getByRole('blockquote')).toHaveText(quote.text);
  await expect(incident.getByText('keeps logging')).toHaveCount(1);
});

test('a healthy lab counts what it has not explained in one line, which opens the evidence', async ({ page }) => {
  const server = await openView(page, labView(healthy));
  const line = page.locator('[data-verdict]').getByRole('button');
  await expect(line).toHaveCount(0);
  const before = await nodeOn(page, 'node-2').boundingBox();
  const unchecked = [{ subject: 'clients of OVN NB', reason: 'No client has tried OVN Northbound on node-1.' }];
  server.push({ ...labView(healthy), evidence: wrongModeEvidence, unchecked });
  await expect(line).toHaveText(/^Not explained: \d changed files and \d new errors · Not checked: clients of OVN NB$/);
  expect(await nodeOn(page, 'node-2').boundingBox()).toEqual(before);
  await line.click();
  const dialog = page.getByRole('dialog');
  await expect(dialog.getByRole('region', { name: 'Changed since the deploy' })).toContainText('mode 0700 → 0770');
  await expect(dialog.getByRole('region', { name: 'New in the logs' })).toContainText('invalid permissions');
  await expect(dialog.getByRole('region', { name: 'Not checked' })).toContainText('No client has tried');
  await expectAccessible(page, 'the open points');
  await dialog.getByRole('button', { name: 'Close' }).click();

  server.push({ ...labView(healthy), unconfirmed: [{ code: 'member/pending', message: 'node-3 is still joining.' }] });
  await expect(line).toHaveText('Not yet confirmed: node-3 is still joining');
});
