import { expect } from '@playwright/test';
import { LabError } from '../../shared/errors.ts';
import type { RunView } from '../../shared/model/run.ts';
import { test as base } from './shell/test.ts';
import { proofRun, proofScene, refuted, trial } from './shell/proofs.ts';
import { changedTimers, changedTimerText } from './lab/timers.ts';
import { LabPage } from './lab-page.ts';

/** Tests proofs with the real web server, but without an engine. */
const test = base.extend({ show: ({ show }, use) => use((scene) => show(scene, '#/lab/a')) });

test('a proof says what it changes, begins only after it is confirmed, and ends with its table', async ({
  page,
  show,
}) => {
  const asked: unknown[] = [];
  const prove = (input: unknown) => {
    asked.push(input);
    return Promise.resolve({ runId: 'run-1' });
  };
  await show(proofScene(proofRun('done', { ...refuted, timers: changedTimers }), { 'lab.prove': prove }));
  const opener = page.getByRole('button', { name: 'Test…' });
  await opener.press('Enter');
  const sheet = page.getByRole('dialog', { name: 'Test a' });
  await expect(sheet.getByRole('radio', { name: 'Drill:' })).toBeFocused();
  await page.keyboard.press('ArrowRight');
  await expect(sheet).toContainText('In this lab, ovn-northd is stopped on node-3.');
  await expect(sheet.getByRole('list', { name: 'Forecast' })).toContainText(
    /node-2\s*(New leader, then w|W)rites go on/,
  );
  await expect(sheet).toContainText('quorate prove a');
  await page.keyboard.press('Escape');
  await expect(opener).toBeFocused();
  expect(asked).toEqual([]);
  await (await new LabPage(page).test('Proof')).getByRole('button', { name: 'Run the proof' }).press('Enter');
  const panel = page.getByRole('region', { name: 'Prove a' });
  await expect(panel.getByRole('heading').first()).toHaveText(
    'The headline promised too much: the lab cannot lose node-1.',
  );
  await expect(panel.getByRole('row', { name: /^node-1/ }).getByRole('cell')).toHaveText([
    'writes go on',
    'writes stop',
    '> 90.2 s',
  ]);
  await expect(panel.getByRole('row', { name: /^node-4/ })).toContainText('not tried: it is paused');
  await expect(panel.getByRole('listitem')).toContainText([
    changedTimerText,
    'ovn-northd on node-3 is no longer stopped.',
  ]);
  expect(asked).toEqual([{ lab: 'a', nodes: [], limit: 90 }]);
  await panel.getByRole('button', { name: 'Close the proof' }).click();
  await expect(panel).toHaveCount(0);
});

test('a cancelled proof puts the lab back, and keeps its results so far', async ({ page, show }) => {
  const sofar = { current: 'node-3', trials: [trial('node-2')] };
  let push: (run: RunView) => void = () => undefined;
  const cancel = () => Promise.resolve(push(proofRun('undoing', sofar)));
  await show({
    ...proofScene(proofRun('running', sofar), { 'run.cancel': cancel }),
    onRunWatched: (to) => (push = to),
  });
  const panel = page.getByRole('region', { name: 'Prove a' });
  await expect(panel.getByRole('row', { name: /^node-3/ })).toContainText('being tried');
  await panel.getByRole('button', { name: 'Cancel' }).click();
  await page.getByRole('button', { name: 'Cancel and repair' }).click();
  await expect(panel.getByRole('heading')).toHaveText('Repairing the lab…');
  push(proofRun('undone', { trials: sofar.trials, restarted: ['node-2', 'node-3'], changes: [] }));
  await expect(panel.getByRole('heading').first()).toHaveText('The proof was cancelled.');
  await expect(panel.getByRole('row', { name: /^node-2/ })).toContainText('as predicted');
  await expect(panel).toContainText('node-2 and node-3 were started again');
});

test('a lab that cannot be proved says why', async ({ page, show }) => {
  const refuse = () => Promise.reject(new LabError('engine/refused', 'This engine cannot pause nodes.'));
  await show(proofScene(proofRun('done', {}), { 'proof.preview': refuse }));
  const sheet = await new LabPage(page).test('Proof');
  await expect(sheet.getByRole('alert')).toHaveText('This engine cannot pause nodes.');
  await expect(sheet.getByRole('button', { name: 'Run the proof' })).toBeDisabled();
});
