import { readFile } from 'node:fs/promises';
import { expect, type Page } from '@playwright/test';
import { experimentFigures, type ExperimentPreview } from '../../shared/model/experiment.ts';
import { expectAccessible } from './axe.ts';
import { test } from './layout/test.ts';
import { experimentRun, splitBrain } from './lab/experiment-run.ts';
import { healthy, openView } from './lab/screen.ts';
import { labView } from './lab/views.ts';

const [lossy, safe] = [splitBrain('a1', true), splitBrain('b2', false)];
const { lab, name, title, description } = lossy;
const steps = ['Isolate the leader', 'Wait 10 s'];
const preview: ExperimentPreview = { name, title, description, steps, waits: 10_000, mayErase: true, problems: [] };
const mistake = { line: 3, column: 1, message: 'There is no node-7.' };

async function open(page: Page, item: string) {
  const door = await openView(page, labView(healthy), {
    'experiment.list': () => [{ name, title, description }],
    'experiment.preview': (input) =>
      JSON.stringify(input).includes('fileName') ? { ...preview, problems: [mistake] } : preview,
    'lab.experiment': () => ({ runId: 'run-5' }),
    'experiment.report': (input) => [lossy, safe].find(({ id }) => id === (input as { id: string }).id),
  });
  door.send('experiments', [safe, lossy].map(experimentFigures));
  await page.getByRole('button', { name: `More about ${lab}` }).click();
  await page.getByRole('menuitem', { name: item }).click();
  return { door, dialog: page.getByRole('dialog') };
}

test('an experiment starts once, shows its progress, can be cancelled, and ends with what was lost', async ({
  page,
}) => {
  const { door, dialog } = await open(page, 'Run an experiment…');
  const go = dialog.getByRole('button', { name: 'Run the experiment' });
  await expect(dialog.getByRole('listitem')).toHaveText(steps);
  await dialog.getByLabel('Allow it to erase').check();
  await expect(dialog).toContainText(`quorate experiment ${lab} split-brain --force`);
  await dialog.getByRole('radio', { name: 'From a file' }).check();
  const chooser = page.waitForEvent('filechooser');
  await dialog.getByRole('button', { name: 'Choose file…' }).click();
  await (await chooser).setFiles({ name: 'own.yaml', mimeType: 'application/yaml', buffer: Buffer.from('steps:') });
  await expect(dialog).toContainText(mistake.message);
  await expect(go).toBeDisabled();
  await dialog.getByRole('radio', { name: 'Random faults' }).check();
  await dialog.getByRole('spinbutton', { name: 'Seed' }).fill('7');
  door.run(experimentRun('running', lossy));
  await go.dblclick();
  const panel = page.getByRole('region', { name: 'Experiment: Split brain' });
  await expect(panel.getByRole('img', { name: /latency/ })).toContainText('Isolate node-1');
  await expect(panel.getByRole('definition').last()).toHaveText('?');
  await panel.getByRole('button', { name: 'Cancel…' }).click();
  await dialog.getByRole('button', { name: 'Cancel the experiment' }).click();
  await expect
    .poll(() => door.calls.filter(({ name: call }) => /^(lab.experiment|run.cancel)$/.test(call)))
    .toEqual([
      { name: 'lab.experiment', input: { lab, source: { seed: 7 }, force: false } },
      { name: 'run.cancel', input: { runId: 'run-5' } },
    ]);
  door.run(experimentRun('done', lossy));
  await expect(panel).toContainText('80 of 185 acknowledged writes were lost');
});

test('a kept report is saved as JSON and HTML, and two are compared', async ({ page }) => {
  const { dialog } = await open(page, 'Experiment reports');
  await dialog.getByRole('button', { name: 'Split brain' }).last().click();
  await expect(dialog).toContainText('Stale reads on node-1: 40 of 96, up to 10.7 s old.');
  const saved = async (button: string) => {
    const download = page.waitForEvent('download');
    await dialog.getByRole('button', { name: button }).click();
    return readFile(await (await download).path(), 'utf8');
  };
  expect(JSON.parse(await saved('Save as JSON'))).toEqual(lossy);
  expect(await saved('Save as HTML')).toContain('80 of 185 acknowledged writes were lost');
  await dialog.getByRole('button', { name: 'All reports' }).click();
  for (const box of [0, 1]) await dialog.getByRole('checkbox').nth(box).check();
  await dialog.getByRole('button', { name: 'Compare' }).click();
  await expect(dialog.getByRole('row')).toHaveText([/Lost/, /^A\s*105\s*0/, /^B\s*185\s*80/]);
  await expect(dialog.getByRole('img', { name: /latency/ })).toHaveCount(2);
});

test('axe finds nothing in the dialogs of experiments', async ({ page }) => {
  const { dialog } = await open(page, 'Run an experiment…');
  await expect(dialog.getByRole('listitem')).toHaveCount(2);
  await expectAccessible(page, 'the start of an experiment');
  await dialog.getByRole('button', { name: 'Cancel' }).click();
  await page.getByRole('button', { name: `More about ${lab}` }).click();
  await page.getByRole('menuitem', { name: 'Experiment reports' }).click();
  await expectAccessible(page, 'the reports');
  await dialog.getByRole('button', { name: 'Split brain' }).last().click();
  await expect(dialog.getByRole('img', { name: /latency/ })).toBeVisible();
  await expectAccessible(page, 'a report');
});
