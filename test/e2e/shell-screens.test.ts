import { expect } from '@playwright/test';
import { test } from './shell/test.ts';
import { LabError } from '../../shared/errors.ts';
import { labView } from './lab/views.ts';
import { chooseFile } from './shell/screen.ts';
import { lab, missing, ready, run } from './shell/stage.ts';

const labs = [lab('a', ['running', 'running', 'running']), lab('b', ['running', 'running', 'stopped'])];

test('the token disappears from the address bar, and the page stays connected after a reload', async ({
  page,
  show,
}) => {
  await show({ labs });
  await expect(page.getByRole('link', { name: 'a', exact: true })).toBeVisible();
  expect(page.url()).not.toContain('token');
  await page.reload();
  await expect(page.getByRole('link', { name: 'a', exact: true })).toBeVisible();
});

test('Home distinguishes between no labs and unknown labs', async ({ page, show }) => {
  await show({ labs: [] });
  await expect(page.getByText('No labs yet')).toBeVisible();
  await show({ labs: [], engine: missing });
  await expect(page.getByText('Labs unknown', { exact: true })).toBeVisible();
  await expect(page.getByRole('button', { name: 'Deploy OVN on Raft' })).toBeDisabled();
  await expect(page.getByText('sudo systemctl start docker')).toBeVisible();
});

test('Home explains why a deploy was refused, and what to do', async ({ page, show }) => {
  const refusal = new LabError('engine/subnet-taken', 'The network 172.28.31.0/24 is taken.', { fix: 'Remove it.' });
  await show({ calls: { 'lab.deploy': () => Promise.reject(refusal) } });
  await page.getByRole('button', { name: 'Deploy OVN on Raft' }).click();
  await expect(page.getByRole('alert')).toContainText('The network 172.28.31.0/24 is taken.');
  await expect(page.getByRole('alert')).toContainText('Remove it.');
});

test('the options mark all invalid values at once', async ({ page, show }) => {
  const wrong = (field: string, message: string) => ({ field, code: 'input/invalid', message }) as const;
  const nodes = wrong('nodes', '`nodes` must be at most 9, not 10.');
  const memory = wrong('memoryMiB', '`memoryMiB` must be at least 128 MiB, not 5.');
  const refuse = () => Promise.reject(new LabError(nodes.code, nodes.message, { ...nodes, others: [memory] }));
  await show({ calls: { 'lab.check': refuse } });
  await page.getByRole('button', { name: 'Options… OVN on Raft' }).click();
  await expect(page.getByLabel('Nodes', { exact: true })).toHaveAccessibleDescription(/^Nodes must be at most 9/);
  await expect(page.getByLabel('Memory per node')).toHaveAccessibleDescription(/^Memory per node must be at least 128/);
  await expect(page.getByLabel('Name', { exact: true })).toHaveAttribute('aria-invalid', 'false');
  await expect(page.getByRole('button', { name: 'Deploy', exact: true })).toBeDisabled();
});

test('an imported file is sent as it is, and its mistakes are shown with a way to correct them', async ({
  page,
  show,
}) => {
  const sent: unknown[] = [];
  const problems = [{ line: 3, column: 8, message: 'Too many nodes.', fix: 'Use 9' }];
  const checked = {
    kind: 'lab file',
    problems,
    notes: [],
    lab: { recipe: 'ovn-raft', name: 'mine', nodes: 99 },
  } as const;
  await show({ labs, calls: { 'file.check': (input) => Promise.resolve((sent.push(input), checked)) } });
  await chooseFile('mine.yaml')(page);
  const notice = page.getByRole('dialog', { name: 'Cannot import mine.yaml' });
  await expect(notice.getByRole('listitem')).toHaveText('mine.yaml:3:8 Too many nodes. Use 9');
  expect(sent).toEqual([{ content: Buffer.from('a: 1\n').toString('base64'), fileName: 'mine.yaml' }]);
  await notice.getByRole('button', { name: 'Correct it here…' }).click();
  await expect(page.getByLabel('Nodes', { exact: true })).toHaveValue('99');
  await expect(notice).toBeHidden();
});

test('destroy asks first and lists all names, the safe button has the focus, and Esc cancels', async ({
  page,
  show,
}) => {
  let destroyed = 0;
  await show({ labs, calls: { 'lab.destroy': () => Promise.resolve({ runId: `run-${(destroyed += 1)}` }) } });
  const more = page.getByRole('button', { name: 'More about a' });
  await more.click();
  await page.getByRole('menuitem', { name: 'Destroy…' }).click();
  await expect(page.getByRole('dialog')).toContainText('a-node-1, -node-2, -node-3');
  await expect(page.getByRole('button', { name: 'Cancel' })).toBeFocused();
  await page.keyboard.press('Escape');
  await expect(page.getByRole('dialog')).toBeHidden();
  expect(destroyed).toBe(0);
});

test('the command palette finds commands by typed letters, and runs them with Enter', async ({ page, show }) => {
  await show({ labs });
  await expect(page.getByRole('link', { name: 'a', exact: true })).toBeVisible();
  await page.keyboard.press('Control+Shift+P');
  await page.getByRole('combobox').fill('dark');
  await page.keyboard.press('Enter');
  await expect(page.locator('html')).toHaveAttribute('data-theme', 'dark');
});

test('a failed step shows its output, its cause and what to do, and reveals secrets only on request', async ({
  page,
  show,
}) => {
  await show({ runs: [run('failed', ['done', 'failed', 'todo'])] }, '#/lab/a');
  await expect(page.getByText('Error: no such token')).toBeVisible();
  await expect(page.getByText('This token was used or has expired.').first()).toBeVisible();
  for (const name of ['Retry', 'Keep as is', 'Undo…'])
    await expect(page.getByRole('button', { name, exact: true })).toBeVisible();
  await expect(page.getByText('swordfish')).toBeHidden();
  await page.getByRole('button', { name: 'Show secret' }).click();
  await expect(page.getByText('join swordfish')).toBeVisible();
});

test('a deploy that has failed before it created anything is closed without a question', async ({ page, show }) => {
  const undone: unknown[] = [];
  const failed = run('failed', ['done', 'failed', 'todo'], { made: { containers: 0, networks: 0 } });
  await show({ labs: [], runs: [failed], calls: { 'run.undo': async (input) => void undone.push(input) } }, '#/lab/a');
  await page.getByRole('button', { name: 'Close', exact: true }).click();
  await expect.poll(() => undone).toEqual([{ runId: 'run-1' }]);
  await expect(page.getByRole('heading', { name: 'Deploy a cluster' })).toBeVisible();
});

test('the page shows immediately that a run is being cancelled', async ({ page, show }) => {
  const asked: string[] = [];
  const cancel = ({ runId }: { runId: string }) => new Promise<void>(() => asked.push(runId));
  await show({ runs: [run('running', ['done', 'running', 'todo'])], calls: { 'run.cancel': cancel } }, '#/lab/a');
  await page.getByRole('button', { name: 'Cancel…' }).click();
  await expect(page.getByRole('button', { name: 'Keep running' })).toBeFocused();
  await page.getByRole('button', { name: 'Cancel and remove' }).click();
  await expect(page.getByRole('heading', { name: 'Cancelling' })).toBeVisible();
  await expect(page.getByRole('button', { name: 'Cancel…' })).toBeDisabled();
  expect(asked).toEqual(['run-1']);
});

test('the buttons of a failed step are visible, even if its command and output are long', async ({ page, show }) => {
  await page.setViewportSize({ width: 1024, height: 700 });
  const failed = run('failed', [...Array<'done'>(12).fill('done'), 'failed', 'todo', 'todo']);
  const long = { line: `ovn-nbctl ${'lsp-add ls0 vm '.repeat(80)}`, output: 'Error: no such token\n'.repeat(200) };
  const steps = failed.steps.map((step) =>
    step.state === 'failed' ? { ...step, commands: step.commands.map((command) => ({ ...command, ...long })) } : step,
  );
  await show({ runs: [{ ...failed, steps }] }, '#/lab/a');
  for (const name of ['Retry', 'Keep as is', 'Undo…'])
    await expect(page.getByRole('button', { name, exact: true })).toBeInViewport({ ratio: 1 });
  await expect(page.getByText('Error: no such token').first()).toBeInViewport();
});

test('a stopped node is started before its failed step is repeated', async ({ page, show }) => {
  const asked: unknown[] = [];
  const calls = {
    'node.act': (input: unknown) => Promise.resolve(void asked.push(input)),
    'run.retry': (input: unknown) => Promise.resolve({ runId: `run-${asked.push(input)}` }),
  };
  const down = lab('a', ['running', 'stopped', 'running']);
  await show({ labs: [down], runs: [run('failed', ['done', 'failed', 'todo'])], calls }, '#/lab/a');
  await page.getByRole('button', { name: 'Start node-2 and retry' }).click();
  await expect.poll(() => asked).toEqual([{ lab: 'a', node: 'node-2', action: 'start' }, { runId: 'run-1' }]);
});

test('a failed step shows neither its error nor buttons while its run continues', async ({ page, show }) => {
  await show({ runs: [run('running', ['done', 'failed', 'todo'])] }, '#/lab/a');
  await expect(page.getByRole('heading', { name: 'Step 2 of 3' })).toBeVisible();
  await expect(page.getByText('Error: no such token')).toHaveCount(0);
  await expect(page.getByRole('button', { name: 'Retry' })).toHaveCount(0);
});

test('the bar of a deploy that was left for a terminal follows its state', async ({ page, show }) => {
  const running = run('running', ['done', 'running']);
  const watchers: ((later: typeof running) => void)[] = [];
  const view = labView({ name: 'a', nodes: 3 });
  await show({ labs, view, runs: [running], onRunWatched: (push) => watchers.push(push) }, '#/lab/a');
  await page.locator('.svelte-flow__node', { hasText: 'node-1' }).locator('b').first().dblclick();
  await expect(page.getByText('Deploy a: still running.')).toBeVisible();
  await expect.poll(() => watchers.length).toBe(2);
  watchers[1]?.(run('failed', ['done', 'failed']));
  await expect(page.getByText('Deploy a: a step failed.')).toBeVisible();
  watchers[1]?.(run('done', ['done', 'done'], { endedAt: 4100 }));
  await expect(page.getByText('Deploy a: ')).toHaveCount(0);
});

test('a run that failed outside its steps offers the same buttons', async ({ page, show }) => {
  const error = { code: 'engine/refused', message: 'Not all could be taken back: a-mgmt is in use.' } as const;
  await show({ runs: [run('failed', ['undone', 'cancelled'], { error })] }, '#/lab/a');
  await expect(page.getByRole('paragraph').filter({ hasText: 'a-mgmt is in use.' }).first()).toBeVisible();
  for (const name of ['Retry', 'Keep as is', 'Undo…'])
    await expect(page.getByRole('button', { name, exact: true })).toBeVisible();
});

test('recipes are requested again if they could not be loaded', async ({ page, show }) => {
  let asked = 0;
  const refuse = () => {
    asked += 1;
    return Promise.reject(new LabError('internal', 'The folder of images cannot be read.'));
  };
  await show({ labs: [], calls: { 'recipe.list': refuse } });
  await expect(page.getByRole('group', { name: 'Cannot load the recipes' })).toContainText('cannot be read');
  await expect(page.getByText('Deploy one of the recipes below.')).toBeVisible();
  const before = asked;
  await page.getByRole('button', { name: 'Refresh' }).click();
  await expect.poll(() => asked).toBe(before + 1);
});

test('a problem of a working engine is shown with its fix, and does not prevent a deploy', async ({ page, show }) => {
  const dropped = { message: 'The packet filter drops it.', why: 'Its policy is DROP.', fix: 'iptables -I FORWARD' };
  const unread = { message: 'Whether it drops anything is not known.', why: 'It could not be read.', fix: '' };
  await show({ engine: { ...ready, engine: 'podman', notes: [dropped, unread] } });
  const notice = page.getByRole('group', { name: 'The packet filter drops it.' });
  await expect(notice).toContainText('Its policy is DROP.');
  await expect(notice.getByRole('button', { name: 'Copy iptables -I FORWARD' })).toBeVisible();
  await expect(page.getByText('is not known')).toHaveCount(0);
  await expect(page.getByRole('button', { name: 'Deploy OVN on Raft' })).toBeEnabled();
  await expect(page.getByText('No labs yet')).toBeVisible();
});

for (const [names, title] of [
  [['a'], 'after the first deploy, the lab replaces the steps and suggests what to try'],
  [['a', 'b'], 'after a deploy next to another lab, the lab replaces the steps and suggests nothing'],
] as const)
  test(title, async ({ page, show }) => {
    await show({
      labs: names.map((name) => lab(name, ['running', 'running', 'running'])),
      runs: [run('done', ['done', 'done'], { endedAt: 3000 })],
      view: labView({ name: 'a', nodes: 3, leaders: { cluster: 2, nb: 1, sb: 3 } }),
      calls: { 'lab.deploy': () => Promise.resolve({ lab: 'a', labId: 'a-1', runId: 'run-1' }) },
    });
    await page.getByRole('button', { name: 'Deploy OVN on Raft', exact: true }).click();
    await expect(page.getByRole('button', { name: 'Break', exact: true })).toBeVisible();
    await expect(page.getByText('Join node-1')).toHaveCount(0);
    await expect(page.getByRole('region', { name: 'First steps' })).toHaveCount(names.length === 1 ? 1 : 0);
  });

test("without an engine, a lab's page does not claim that there is no such lab", async ({ page, show }) => {
  await show({ labs: [], engine: missing });
  await expect(page.getByText('Labs unknown', { exact: true })).toBeVisible();
  await page.evaluate(() => (location.hash = '#/lab/a'));
  await expect(page.getByRole('alert')).toContainText('Quorate cannot look for the lab a.');
});
