import { expect, type Page } from '@playwright/test';
import { test } from './shell/test.ts';
import { LabError } from '../../shared/errors.ts';
import { formatRestoreSnapshotTitle, formatTakeSnapshotTitle } from '../../shared/model/snapshot.ts';
import { labView } from './lab/views.ts';
import { snapshot, snapshots } from './shell/snapshots.ts';
import { lab, run } from './shell/stage.ts';

const labs = [lab('a', ['running', 'running', 'running'])];
const view = labView({ name: 'a', nodes: 3 });
const restoring = {
  kind: 'restore-snapshot',
  title: formatRestoreSnapshotTitle('a', 'before-upgrade'),
  snapshot: 'before-upgrade',
} as const;

const rows = (page: Page) => page.getByRole('dialog', { name: /^Snapshots of/ }).getByRole('listitem');

/** Records the input of a call. */
function noting<T>(asked: unknown[], answer: T): (input: unknown) => Promise<T> {
  return (input) => {
    asked.push(input);
    return Promise.resolve(answer);
  };
}
/** Chooses from the menu of the lab with the keyboard. */
async function choose(page: Page, item: string): Promise<void> {
  await page.getByRole('button', { name: 'More about a', exact: true }).press('Enter');
  const line = page.getByRole('menuitem', { name: item, exact: true });
  await expect(async () => {
    await page.keyboard.press('ArrowDown');
    await expect(line).toBeFocused({ timeout: 250 });
  }).toPass({ timeout: 20_000 });
  await page.keyboard.press('Enter');
}

test('a snapshot is taken without a question, and a toast shows its name while the lab stays on the screen', async ({
  page,
  show,
}) => {
  const asked: unknown[] = [];
  const runs = [
    run('done', ['done'], {
      kind: 'take-snapshot',
      title: formatTakeSnapshotTitle('a', 'snapshot-1'),
      snapshot: 'snapshot-1',
      endedAt: 4100,
    }),
  ];
  const calls = { 'snapshot.take': noting(asked, { runId: 'run-1', name: 'snapshot-1' }) };
  await show({ labs, view, runs, calls }, '#/lab/a');
  await choose(page, 'Take snapshot');
  await expect(page.getByRole('status').filter({ hasText: 'a is saved as snapshot-1' })).toBeVisible();
  await expect(page.getByRole('dialog')).toHaveCount(0);
  await expect(page.locator('[data-node]').first()).toBeVisible();
  expect(asked).toEqual([{ lab: 'a' }]);
});

test('Enter takes a snapshot with a name, and an invalid name is reported at its field', async ({ page, show }) => {
  const asked: unknown[] = [];
  const calls = {
    'snapshot.take': (input: { readonly name?: string | undefined }) => {
      asked.push(input);
      if (input.name !== 'Before') return Promise.resolve({ runId: 'run-1', name: input.name ?? '' });
      const why = '"Before" cannot be the name of a snapshot: only small letters.';
      return Promise.reject(new LabError('input/invalid', why, { field: 'name', fix: 'Use before' }));
    },
  };
  await show({ labs, calls });
  await choose(page, 'Take snapshot as…');
  const field = page.getByRole('textbox', { name: 'Name' });
  await expect(field).toBeFocused();
  await page.keyboard.type('Before');
  await page.keyboard.press('Enter');
  await expect(field).toHaveAccessibleDescription(/only small letters\. Use before$/);
  await expect(field).toBeFocused();
  await field.fill('before-upgrade');
  await page.keyboard.press('Enter');
  await expect(page.getByRole('dialog')).toHaveCount(0);
  expect(asked).toEqual([
    { lab: 'a', name: 'Before' },
    { lab: 'a', name: 'before-upgrade' },
  ]);
});

test('a restore says what will be lost, begins only after it is confirmed, and leads to the lab', async ({
  page,
  show,
}) => {
  const asked: unknown[] = [];
  const runs = [run('running', ['done', 'running', 'todo'], { ...restoring, id: 'run-7', lab: 'other' })];
  const calls = { 'snapshot.list': snapshots(), 'snapshot.restore': noting(asked, { runId: 'run-7' }) };
  await show({ labs, view, runs, calls });
  await choose(page, 'Show snapshots');
  await expect(rows(page)).toContainText(['before-upgrade', 'snapshot-1', 'half']);
  await expect(rows(page).last().getByRole('button')).toHaveText(['Remove…']);
  const opener = rows(page).first().getByRole('button', { name: 'Restore…' });
  await opener.press('Enter');
  const question = page.getByRole('dialog', { name: 'Restore a to before-upgrade?' });
  await expect(question).toHaveAccessibleDescription(/are lost\. node-3 was added since then and is removed\.$/);
  await expect(question.getByRole('button', { name: 'Cancel' })).toBeFocused();
  await page.keyboard.press('Escape');
  await expect(question).toHaveCount(0);
  await expect(opener).toBeFocused();
  expect(asked).toEqual([]);
  await page.keyboard.press('Enter');
  await question.getByRole('button', { name: 'Restore a', exact: true }).press('Enter');
  await expect(page.getByRole('region', { name: 'Restore a to before-upgrade' })).toContainText('Step 2 of 3');
  await expect(page.locator('[data-node]').first()).toBeVisible();
  expect(asked).toEqual([{ lab: 'a', name: 'before-upgrade' }]);
});

test('a removed snapshot disappears from the list, and the focus stays in its dialog', async ({ page, show }) => {
  let kept = [snapshot('a', 'before-upgrade'), snapshot('a', 'snapshot-1')];
  const remove = ({ name }: { readonly name: string }) => {
    kept = kept.filter((one) => one.name !== name);
    return Promise.resolve();
  };
  await show({ labs, calls: { 'snapshot.list': () => Promise.resolve(kept), 'snapshot.remove': remove } });
  await choose(page, 'Show snapshots');
  await rows(page).filter({ hasText: 'snapshot-1' }).getByRole('button', { name: 'Remove…' }).press('Enter');
  const question = page.getByRole('dialog', { name: 'Remove snapshot snapshot-1?' });
  await question.getByRole('button', { name: 'Remove snapshot-1' }).press('Enter');
  await expect(rows(page)).toHaveText([/before-upgrade/]);
  await expect(page.getByRole('button', { name: 'Close' })).toBeFocused();
});

test('an empty list explains snapshots and offers to take the first one', async ({ page, show }) => {
  const asked: unknown[] = [];
  await show({ labs, calls: { 'snapshot.take': noting(asked, { runId: 'run-1', name: 'snapshot-1' }) } });
  await choose(page, 'Show snapshots');
  await expect(page.getByRole('dialog')).toContainText('A snapshot saves all nodes of a lab at one moment');
  await page.getByRole('button', { name: 'Take snapshot' }).press('Enter');
  await expect(page.getByRole('dialog')).toHaveCount(0);
  await expect.poll(() => asked).toEqual([{ lab: 'a' }]);
});

test('Home has the snapshots of destroyed labs, and restores them without a question', async ({ page, show }) => {
  const asked: unknown[] = [];
  const list = () => Promise.resolve([snapshot('old', 'last')]);
  await show({ calls: { 'snapshot.list': list, 'snapshot.restore': noting(asked, { runId: 'run-1' }) } });
  await page.getByRole('button', { name: 'Snapshots', exact: true }).click();
  await expect(rows(page)).toHaveText([/last.*old, destroyed/]);
  await page.getByRole('button', { name: 'Remove…' }).press('Enter');
  await expect(page.getByRole('dialog', { name: /^Remove/ })).toContainText(
    'old was destroyed. Without a snapshot it cannot be restored.',
  );
  await page.keyboard.press('Escape');
  await page.getByRole('button', { name: 'Restore', exact: true }).press('Enter');
  await expect(page).toHaveURL(/#\/lab\/old$/);
  expect(asked).toEqual([{ lab: 'old', name: 'last' }]);
});

test('the question before a destroy lists the snapshots, and offers to keep them', async ({ page, show }) => {
  const asked: unknown[] = [];
  await show({ labs, calls: { 'snapshot.list': snapshots(), 'lab.destroy': noting(asked, { runId: 'run-1' }) } });
  const destroy = async (keep: boolean) => {
    await choose(page, 'Destroy…');
    const question = page.getByRole('dialog', { name: 'Destroy a?' });
    const box = question.getByRole('checkbox', { name: 'Keep the snapshots, to restore a later' });
    await expect(box).not.toBeChecked();
    await expect(question.getByRole('term')).toHaveText(['Containers', 'Snapshots']);
    if (keep) await box.press('Space');
    await expect(question.getByRole('term')).toHaveCount(keep ? 1 : 2);
    await question.getByRole('button', { name: 'Destroy a' }).press('Enter');
    await expect.poll(() => asked.length).toBe(1);
  };
  await destroy(true);
  expect(asked.splice(0)).toEqual([{ lab: 'a', keepSnapshots: true }]);
  await expect(page).toHaveURL(/run-1/);
  await page.goBack();
  await destroy(false);
  expect(asked).toEqual([{ lab: 'a' }]);
});

test('the question before a destroy says if the snapshots are unknown', async ({ page, show }) => {
  const refuse = () => Promise.reject(new LabError('engine/unreachable', 'No answer.'));
  await show({ labs, calls: { 'snapshot.list': refuse } });
  await choose(page, 'Destroy…');
  await expect(page.getByRole('dialog')).toContainText('all (their names could not be loaded yet)');
  await expect(page.getByRole('checkbox')).toBeVisible();
});

test('a failed restore can be retried or kept, and a cancelled one can be finished', async ({ page, show }) => {
  await show({ labs, view, runs: [run('failed', ['done', 'failed', 'todo'], restoring)] }, '#/lab/a');
  const steps = page.getByRole('region', { name: restoring.title });
  await expect(steps.getByRole('button', { name: 'Retry' })).toBeVisible();
  await expect(steps.getByRole('button', { name: 'Keep as is' })).toBeVisible();
  await expect(steps.getByRole('button', { name: 'Undo…' })).toHaveCount(0);

  const asked: unknown[] = [];
  const cancelled = run('cancelled', ['done', 'cancelled', 'todo'], { ...restoring, endedAt: 4100 });
  const finish = noting(asked, { runId: 'run-2' });
  await show({ labs, view, runs: [cancelled], calls: { 'lab.finish': finish } }, '#/run/run-1');
  await expect(steps).toContainText('a is only partly restored.');
  await steps.getByRole('button', { name: 'Finish restoring' }).press('Enter');
  await expect(page).toHaveURL(/#\/lab\/a$/);
  expect(asked).toEqual([{ lab: 'a' }]);
});

test('Home shows an interrupted restore, with a button that finishes it', async ({ page, show }) => {
  const asked: unknown[] = [];
  const list = () => Promise.resolve([snapshot('a', 'before-upgrade', { restoring: true })]);
  await show({ labs, calls: { 'snapshot.list': list, 'lab.finish': noting(asked, { runId: 'run-2' }) } });
  const row = page.getByRole('region', { name: 'Your labs' }).getByRole('listitem');
  await expect(row).toContainText('Only partly restored to before-upgrade');
  await expect(page.getByText('1 needs attention')).toBeVisible();
  await row.getByRole('button', { name: 'Finish restoring a' }).click();
  await expect(page).toHaveURL(/#\/lab\/a$/);
  expect(asked).toEqual([{ lab: 'a' }]);
});

test('nodes that are paused for a snapshot cannot be started or resumed', async ({ page, show }) => {
  const frozen = labView({ name: 'a', nodes: 3, fate: { 1: 'paused', 2: 'paused', 3: 'paused' } });
  const runs = [
    run('running', ['running'], {
      kind: 'take-snapshot',
      title: formatTakeSnapshotTitle('a', 'snapshot-1'),
      snapshot: 'snapshot-1',
    }),
  ];
  const summary = lab('a', ['paused', 'paused', 'paused'], { runId: 'run-1' });
  await show({ labs: [summary], view: { ...frozen, state: 'forming', runId: 'run-1' }, runs });
  await page.getByRole('button', { name: 'More about a', exact: true }).click();
  for (const item of ['Start all nodes', 'Stop all nodes…'])
    await expect(page.getByRole('menuitem', { name: item })).toBeDisabled();
  await page.keyboard.press('Escape');

  await page.getByRole('link', { name: 'a', exact: true }).click();
  await expect(page.getByText('Taking snapshot snapshot-1,')).toBeVisible();
  const node = page.locator('[data-node="node-1"]');
  await node.click({ position: { x: 4, y: 4 } });
  const side = page.getByRole('complementary', { name: 'node-1' });
  await expect(side.getByRole('button', { name: 'More about node-1' })).toBeVisible();
  await expect(side.getByRole('button', { name: /Resume|Break|Stop/ })).toHaveCount(0);
  await node.click({ button: 'right', position: { x: 4, y: 4 } });
  await expect(page.getByRole('menuitem', { name: 'Logs' })).toBeVisible();
  await expect(page.getByRole('menuitem', { name: /Resume|Break|Restart/ })).toHaveCount(0);
});
