import { expect } from '@playwright/test';
import { readRequest } from '../../electron/core/requests/request.ts';
import { recipes } from '../../electron/products/index.ts';
import { LabError } from '../../shared/errors.ts';
import { omitKeys } from '../../shared/omit-keys.ts';
import type { CallInput } from '../../shared/rpc/rpc.ts';
import type { RequestInput } from '../../shared/model/request.ts';
import { realRecipes } from './shell/real-cards.ts';
import { test } from './shell/test.ts';

test('zones in the deploy dialog set the number of nodes', async ({ page, show }) => {
  const deployed: RequestInput[] = [];
  const calls = {
    'recipe.list': () => Promise.resolve(realRecipes),
    'lab.check': async (input: CallInput<'lab.check'>) =>
      readRequest(omitKeys(input, 'beforeConsent'), { recipes, takenNames: [] }),
    'lab.deploy': (input: RequestInput) => {
      deployed.push(input);
      return Promise.reject(new LabError('cancelled', 'Cancelled.'));
    },
  };
  await show({ calls });
  await page.getByRole('button', { name: 'Options… MicroOVN' }).click();
  const zones = page.getByLabel('Zones');
  const deploy = page.getByRole('dialog').getByRole('button', { name: /^Deploy/ });
  await zones.fill('east=2,east=1');
  await expect(zones).toHaveAccessibleDescription(/The zone east is named twice/);
  await expect(deploy).toBeDisabled();
  await zones.fill('east=2,west=2,north=1');
  await expect(zones).toHaveAccessibleDescription(/node-3 and node-4 are in west. node-5 is in north/);
  await expect(page.getByLabel('Nodes', { exact: true })).toHaveAttribute('placeholder', '5');
  await deploy.click();
  await expect.poll(() => deployed).toMatchObject([{ zones: 'east=2,west=2,north=1' }]);
});
