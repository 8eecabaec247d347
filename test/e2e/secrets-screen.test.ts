import { expect } from '@playwright/test';
import { LabError } from '../../shared/errors.ts';
import type { RequestInput } from '../../shared/model/request.ts';
import { realRecipes } from './shell/real-cards.ts';
import { chooseFile, labs } from './shell/screen.ts';
import { test } from './shell/test.ts';

test('a lab file with markers is deployed once each has a value', async ({ page, show }) => {
  const config = { 'loki.auth.password': '<secret:loki.auth.password>' };
  const settings = { bootstrapPreseed: 'cluster:\n  cluster_key: |\n    <secret:cluster_key>\n' };
  const lab = { name: 'b', recipe: 'incus', nodes: 3, memoryMiB: 256, settings, config };
  const deployed: unknown[] = [];
  const calls = {
    'recipe.list': () => Promise.resolve(realRecipes),
    'file.check': () => Promise.resolve({ kind: 'lab file' as const, problems: [], notes: [], lab }),
    'lab.deploy': ({ secrets }: RequestInput) => {
      deployed.push(secrets);
      // The dialog stays open, without an error.
      return Promise.reject(new LabError('cancelled', 'Cancelled.'));
    },
  };
  await show({ labs, calls });
  await chooseFile('lab.yaml')(page);
  const deploy = page.getByRole('dialog').getByRole('button', { name: /^Deploy/ });
  const password = page.getByLabel('loki.auth.password');
  await expect(password).toHaveAttribute('type', 'password');
  await password.fill('$a');
  await expect(deploy).toBeDisabled();
  await page.getByLabel('cluster_key').fill('b\nc');
  await deploy.click();
  await expect.poll(() => deployed).toEqual([{ 'loki.auth.password': '$a', cluster_key: 'b\nc' }]);
});
