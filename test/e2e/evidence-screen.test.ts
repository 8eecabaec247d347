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
