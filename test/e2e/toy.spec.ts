import { build } from 'esbuild';
import { expect, loaded, test } from './app.ts';
import { root, startBackend, type Backend } from './backend.ts';
import { objectsOf, sweep } from './docker.ts';
import { LabPage } from './lab-page.ts';
import { expectNoLostWrite } from './expect-no-loss.ts';

let backend: Backend;
let name = '';

test.beforeAll(async () => {
  await build({
    absWorkingDir: root,
    entryPoints: ['test/e2e/toy-backend.ts'],
    outdir: 'dist',
    bundle: true,
    platform: 'node',
    format: 'esm',
    external: ['dockerode'],
    banner: { js: "const require = (await import('node:module')).createRequire(import.meta.url);" },
  });
  backend = await startBackend({}, 'toy-backend.js');
});

test.afterAll(async () => {
  if (name !== '') await sweep(name);
  await backend.close();
});

test('a product in one folder gets deploy, verdict, canvas, logs and a drill @browser', async ({ page }) => {
  await page.goto(backend.address('/'));
  await loaded(page);
  await page.getByRole('button', { name: 'Deploy Toy', exact: true }).click();
  await expect(page).toHaveURL(/#\/lab\/toy-\d+$/);
  name = page.url().split('/').at(-1) ?? '';
  await expect(page.getByText(`Deploy ${name}: done in`)).toBeVisible({ timeout: 120_000 });
  const lab = new LabPage(page);
  await lab.ready();
  await expect(lab.cell('Toy keys')).toContainText('node-1 leads');
  await expect(lab.node('node-1')).toHaveAccessibleName(/Keys.*leader/);
  await expect(lab.node('node-3')).toHaveAccessibleName(/Keys.*follower/);

  await lab.drill('node-1', false);
  const panel = page.getByRole('complementary', { name: 'Drill: kill node-1' });
  await expectNoLostWrite(panel, 60_000);
  await expect(panel).toContainText('without an acknowledged write');
  await expect(panel.locator('li').filter({ hasText: 'node-2 leads' })).toBeVisible();
  await expect(lab.verdict).toHaveText('Cannot lose another node');
  await expect(lab.node('node-1')).toHaveAccessibleName(/^node-1, killed/);

  await page.getByRole('tab', { name: 'Logs' }).click();
  const lines = page.getByRole('log', { name: /^Logs of/ }).locator('.line');
  await expect(lines.filter({ hasText: /node-3.*the leader is node-2/ }).first()).toBeVisible();

  await panel.getByRole('button', { name: 'Start node-1' }).click();
  await lab.ready();
  await lab.ofLab('Destroy…');
  await lab.agree(page.getByRole('dialog', { name: `Destroy ${name}?` }));
  await expect(page.getByRole('region', { name: 'Receipt' })).toContainText('No container, network or volume', {
    timeout: 60_000,
  });
  expect(await objectsOf(name)).toEqual([]);
});
