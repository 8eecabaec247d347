import { expect, type Page } from '@playwright/test';
import { test } from './shell/test.ts';
import { openScreen } from './lab/screen.ts';
import { walkthroughAt } from './lab/walkthrough.ts';
import { lab as summariseLab } from './shell/stage.ts';

const lab = 'microovn-1';
const listLab = (labId: string) => [summariseLab(lab, ['running'], { labId })];
const error = { code: 'internal', message: 'No space is left.' } as const;

/** Presses "Deploy again" after a failed deploy that has left a lab. */
async function deployAgain(page: Page) {
  const server = await openScreen(page);
  server.labs(listLab('first'));
  const view = walkthroughAt(lab, 0, { error, hasDeployFailed: true });
  server.walkthrough({ ...view, steps: view.steps.map((step) => ({ ...step, jumpDeploysLab: true })) });
  await page.getByRole('button', { name: 'Deploy again' }).click();
  const dialog = page.getByRole('dialog', { name: `Deploy ${lab} again?` });
  await expect(dialog).toContainText('is destroyed, with its data and its snapshots');
  return { server, dialog, hasJumped: () => server.calls.some(({ name }) => name === 'walkthrough.jump') };
}

test('"Deploy again" asks before it destroys a lab', async ({ page }) => {
  const { server, dialog, hasJumped } = await deployAgain(page);
  expect(hasJumped()).toBe(false);
  server.labs(listLab('first'));
  await dialog.getByRole('button', { name: 'Destroy and deploy again' }).click();
  await expect.poll(hasJumped).toBe(true);
});

test('a question closes when another lab takes the name of its own', async ({ page }) => {
  const { server, dialog, hasJumped } = await deployAgain(page);
  server.labs(listLab('second'));
  await expect(dialog).toBeHidden();
  await expect(page.getByText(`${lab} was destroyed meanwhile`)).toBeVisible();
  expect(hasJumped()).toBe(false);
});

test('"Do it for me" asks if the step deploys a new lab', async ({ page }) => {
  const server = await openScreen(page);
  const view = walkthroughAt(lab, 1);
  const action = { verb: 'deploy', needs: { recipe: 'ovn-raft', nodes: 3 } } as const;
  const blocks = view.step.blocks.map((block) => (block.type === 'command' ? { ...block, node: null, action } : block));
  server.walkthrough({ ...view, step: { ...view.step, blocks } });
  await page.getByRole('button', { name: 'Do it for me' }).click();
  await page
    .getByRole('dialog', { name: `Deploy ${lab} again?` })
    .getByRole('button', { name: 'Cancel' })
    .click();
  expect(server.calls.map(({ name }) => name)).not.toContain('walkthrough.solve');
});
