import { expect, type Page } from '@playwright/test';
import { toStoredExperiment, type ExperimentPreview } from '../../shared/model/experiment.ts';
import { expectAccessible } from './axe.ts';
import { LabPage } from './lab-page.ts';
import { clientNode, hangingApplication, withPartition } from './lab/application.ts';
import { experimentRun, splitBrain } from './lab/experiment-run.ts';
import { lxdView } from './lab/lxd-views.ts';
import { healthy, openView } from './lab/screen.ts';
import { changedTimers, changedTimerText } from './lab/timers.ts';
import { labView } from './lab/views.ts';
import { test } from './layout/test.ts';

const stalls = [{ from: 4000, to: 50_000, faults: ['Isolate node-1'], hasErrors: false }];
const report = { ...splitBrain('a1', false), timers: changedTimers, application: { ...hangingApplication, stalls } };
const { lab, name, title, description } = report;
const schedule = { steps: ['Isolate the leader'], waits: 0, mayErase: false, firstFault: null, problems: [] };
const preview: ExperimentPreview = { name, title, description, ...schedule };
const client = (page: Page, clientName = 'app') => page.getByRole('button', { name: `Client ${clientName},` });

test('the canvas draws a client with its connection, and its menu cuts it off', async ({ page }) => {
  const view = { ...labView(healthy), clients: [clientNode()] };
  const server = await openView(page, view, { 'links.set': () => ({}) });
  await expect(client(page)).toHaveAccessibleName('Client app, connected to node-1');
  await expectAccessible(page, 'a client node');
  await client(page).click();
  await page.getByRole('menuitem', { name: 'Cut off from' }).click();
  await page.getByRole('menuitem', { name: 'node-2' }).click();
  await expect
    .poll(() => server.calls.find((call) => call.name === 'links.set')?.input)
    .toMatchObject({
      links: [
        { from: 'app', to: 'node-2', loss: 100 },
        { from: 'node-2', to: 'app', loss: 100 },
      ],
    });

  server.push(withPartition(view, { shape: 'isolate', node: 'node-1' }));
  await expect(client(page)).toHaveAccessibleName('Client app, cut off from node-1');
  server.push(withPartition(view, { shape: 'isolate', node: 'app' }));
  await expect(client(page)).toHaveAccessibleName('Client app, cut off from all nodes');
});

for (const nodes of [6, 50])
  test(`clients are shown beside ${nodes} nodes in zones`, async ({ page }) => {
    const domains = Array.from({ length: nodes }, (_, index) => `rack-${index % 3}`);
    const clients = [clientNode(), clientNode({ name: 'checkout', zone: 'rack-2' })];
    await openView(page, { ...lxdView({ nodes, kept: 'little', domains }), clients });
    await expect(client(page)).toBeVisible();
    await expect(client(page, 'checkout')).toBeVisible();
  });

test('the Test sheet starts an experiment with an application, and its panel shows the verdict', async ({ page }) => {
  const server = await openView(page, labView(healthy), {
    'experiment.list': () => [{ name, title, description }],
    'experiment.preview': () => preview,
    'lab.experiment': () => ({ runId: 'run-5' }),
  });
  const sheet = await new LabPage(page).test('Experiment');
  const start = sheet.getByRole('button', { name: 'Run the experiment' });
  await sheet.getByLabel('Run my application').check();
  await expect(start).toBeDisabled();
  await sheet.getByLabel('Image').fill('shop-tests');
  await sheet.getByLabel('Command', { exact: true }).fill('npm test | tee log');
  await expect(sheet).toContainText('This must be one plain command.');
  await expect(start).toBeDisabled();
  await sheet.getByLabel('Command', { exact: true }).fill('npm test');
  await sheet.getByLabel('Ready after').fill('connected');
  await sheet.getByLabel('More variables').fill("GREETING='a b' PGHOST=");
  await sheet.getByLabel('Time to get ready').fill('5m');
  await sheet.getByLabel('Signal to send').fill('KILL');
  await expect(start).toBeDisabled();
  await sheet.getByLabel('Signal to send').fill('term');
  await sheet.getByLabel('Pass if it misses a fault').check();
  await expect(sheet).toContainText(
    '--env GREETING --env PGHOST= --during split-brain --ready connected --timeout 300s --allow-missed-faults --stop-signal SIGTERM -- npm test',
  );
  await expect(sheet).toContainText('What your application writes meanwhile can be lost');
  await expectAccessible(page, 'the form of an application');
  const lines = hangingApplication.lines.slice(0, 22);
  const running = { ...hangingApplication, outcome: null, summary: null, endedAt: null, lines };
  server.run(experimentRun('running', { ...report, application: running }));
  await start.click();
  await expect
    .poll(() => server.calls.find((call) => call.name === 'lab.experiment')?.input)
    .toMatchObject({
      application: {
        image: 'shop-tests',
        command: ['npm', 'test'],
        ready: 'connected',
        variables: ['GREETING=a b', 'PGHOST='],
        allowsMissedFaults: true,
        stopSignal: 'SIGTERM',
      },
    });
  await expect(page.getByRole('list', { name: 'latest lines' })).toContainText('20 orders are stored');
  server.run(experimentRun('done', report));
  await expect(page.getByRole('region', { name: 'Experiment: Split brain' })).toContainText('app failed');
  await expect(page.getByRole('region', { name: 'Experiment: Split brain' })).toContainText(changedTimerText);
});

test("Results puts the application's lines between the faults, as text", async ({ page }) => {
  const server = await openView(page, labView(healthy), { 'experiment.report': () => report });
  server.send('results', [
    { kind: 'experiment', id: report.id, lab, at: Date.now(), figures: toStoredExperiment(report)! },
  ]);
  await page.evaluate((hash) => void (location.hash = hash), `#/lab/${lab}/results/${report.id}`);
  const article = page.getByRole('article');
  await expect(article.getByRole('heading', { level: 1 })).toContainText('app failed');
  await expect(article).toContainText("Quorate's own clients wrote again at");
  await expect(article).toContainText('Nothing shows that it would recover by itself');
  await expect(article).toContainText(changedTimerText);
  const rows = article.getByRole('list', { name: "Your application's output" }).getByRole('listitem');
  await expect(rows).toContainText([
    '20 orders are stored',
    'Isolate node-1',
    "Quorate's clients write again",
    '<b>Connection terminated</b>',
    'app failed',
  ]);
  await expectAccessible(page, 'the result of an application');
  await expect(rows.filter({ hasText: /\D10 orders/ })).toHaveCount(0);
  await article.getByRole('button', { name: 'Show all stored lines' }).click();
  await expect(rows.filter({ hasText: /\D10 orders/ })).toHaveCount(1);
});

test('a pass that missed a fault says so, and "Run again" asks for its file and keeps no other fields', async ({
  page,
}) => {
  const application = { ...hangingApplication, outcome: 'passed', endedAt: 40_000, missedFaults: ['Promote'] } as const;
  const fromFile = { ...report, name: 'mine', title: 'Mine', application };
  const server = await openView(page, labView(healthy), {
    'experiment.report': () => fromFile,
    'experiment.list': () => [{ name, title, description }],
    'experiment.preview': () => preview,
  });
  const sheet = await new LabPage(page).test('Experiment');
  await sheet.getByLabel('Run my application').check();
  await sheet.getByLabel('More variables').fill('OTHER=run');
  await sheet.getByRole('button', { name: 'Cancel' }).click();
  server.send('results', [
    { kind: 'experiment', id: report.id, lab, at: Date.now(), figures: toStoredExperiment(fromFile)! },
  ]);
  await page.evaluate((hash) => void (location.hash = hash), `#/lab/${lab}/results/${report.id}`);
  await expect(page.getByRole('heading', { level: 1, name: 'app passed, but missed 1 fault' })).toBeVisible();
  await expect(page.getByRole('article').getByText('Quorate has stopped writing')).toHaveCount(3);
  await page.getByRole('button', { name: 'Run again…' }).click();
  await expect(sheet.getByRole('radio', { name: 'From a file' })).toBeChecked();
  await expect(sheet.getByLabel('Command', { exact: true })).toHaveValue('npm test');
  await expect(sheet.getByLabel('More variables')).toHaveValue('');
  await expect(sheet).toContainText('A result stores only the image and the command.');
  await expect(sheet.getByRole('button', { name: 'Run the experiment' })).toBeDisabled();
});
