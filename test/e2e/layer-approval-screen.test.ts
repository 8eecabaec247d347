import { expect } from '@playwright/test';
import { LabError } from '../../shared/errors.ts';
import type { LayerReview } from '../../shared/model/layer.ts';
import { LabPage } from './lab-page.ts';
import type { ScreenServer } from './lab/screen-server.ts';
import { healthy, openView } from './lab/screen.ts';
import { labView, recipe } from './lab/views.ts';
import { test } from './layout/test.ts';

const layerToApprove = { packages: ['/home/user/mine.deb'], layer: '/home/user/image', layerVersion: 'a'.repeat(64) };
const files = [
  { path: 'Dockerfile', bytes: 40, text: 'ARG BASE\nFROM ${BASE}\nCOPY server /usr/bin/\n' },
  { path: 'server', bytes: 9000, text: null },
];
const review: LayerReview = {
  layerVersion: layerToApprove.layerVersion,
  approved: false,
  packageNames: [],
  parts: [
    { path: '/home/user/mine.deb', bytes: 700, approved: false, files: [], unlistedFileCount: 0 },
    { path: '/home/user/image', bytes: 9040, approved: false, files, unlistedFileCount: 2 },
  ],
};

test('a deploy shows its layer, Enter cancels, and it continues after the approval', async ({ page }, testInfo) => {
  const view = labView(healthy);
  const listApprovals = () => server.calls.filter(({ name }) => name === 'layer.approve').map(({ input }) => input);
  const server: ScreenServer = await openView(page, view, {
    'recipe.list': () => [recipe],
    'layer.look': () => review,
    'layer.approve': () => undefined,
    'lab.deploy': () => {
      if (listApprovals().length === 0) throw new LabError('input/unapproved', 'Not approved.', { layerToApprove });
      return { lab: view.name, runId: 'run-1' };
    },
  });
  await page.evaluate(() => (location.hash = '#/'));
  const deploy = page.getByRole('button', { name: `Deploy ${recipe.title}`, exact: true });
  const question = page.getByRole('dialog', { name: 'Run this code in the lab?' });
  await deploy.click();
  await expect(question).toContainText(/mine\.deb.*not shown.*COPY server.*binary or too long.*2 more files/s);
  await expect(question.getByRole('button', { name: 'Cancel' })).toBeFocused();
  await page.screenshot({ path: testInfo.outputPath('question.png') });
  await page.keyboard.press('Enter');
  await expect(question).toHaveCount(0);
  expect(listApprovals()).toEqual([]);
  await deploy.click();
  await question.getByRole('button', { name: 'Approve' }).click();
  await expect.poll(() => server.calls.filter(({ name }) => name === 'lab.deploy').length).toBe(3);
  expect(listApprovals()).toEqual([layerToApprove]);
});

test('a rollout starts from the layer of the lab, and only after its caution', async ({ page }) => {
  const plain = labView(healthy);
  const view = { ...plain, request: { ...plain.request, ...layerToApprove } };
  const listInputs = (call: string) => server.calls.filter(({ name }) => name === call).map(({ input }) => input);
  const server: ScreenServer = await openView(page, view, {
    'recipe.list': () => [recipe],
    'action.caution': () => ({ caution: 'A node that does not work again goes back to its earlier image.' }),
    'lab.action': () => new Promise(() => undefined),
  });
  await new LabPage(page).ofLab('Roll onto a layer…');
  const dialog = page.getByRole('dialog');
  await dialog.getByRole('button', { name: 'Continue' }).click();
  await expect(dialog).toContainText('goes back to its earlier image');
  await dialog.getByLabel('Packages', { exact: true }).fill('');
  await dialog.getByRole('button', { name: 'Continue' }).click();
  expect(listInputs('lab.action')).toEqual([]);
  await dialog.getByRole('button', { name: 'Roll all nodes' }).click();
  const request = { lab: view.name, action: 'upgrade', settings: { layer: '/home/user/image', packages: 'none' } };
  await expect.poll(() => listInputs('lab.action')).toEqual([request]);
});
