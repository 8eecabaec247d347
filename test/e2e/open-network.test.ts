import { expect } from '@playwright/test';
import { LabError } from '../../shared/errors.ts';
import type { RecipeNeed } from '../../shared/model/recipe-need.ts';
import { realRecipes } from './shell/real-cards.ts';
import { chooseFile, labs } from './shell/screen.ts';
import { test } from './shell/test.ts';

test('a lab file gets each privilege only after the user has allowed it for that lab', async ({ page, show }) => {
  const settings = { instances: true, 'open-network': true };
  const lab = { name: 'b', recipe: 'incus', nodes: 3, memoryMiB: 256, settings };
  const needs = ['containers', 'open-network'].map((need) => ({ recipe: 'incus', need, lab: 'b' }));
  const allowed: RecipeNeed[] = [];
  const calls = {
    'recipe.list': () => Promise.resolve(realRecipes),
    'file.check': () => Promise.resolve({ kind: 'lab file' as const, problems: [], notes: [], lab }),
    'recipe.allow': (need: RecipeNeed) => Promise.resolve(void allowed.push(need)),
    'lab.deploy': () =>
      Promise.reject(new LabError('input/unapproved', 'No.', { needToAllow: needs[allowed.length]! })),
  };
  await show({ labs, calls });
  await chooseFile('lab.yaml')(page);
  await page
    .getByRole('dialog')
    .getByRole('button', { name: /^Deploy/ })
    .click();
  const rights = page.getByRole('dialog', { name: 'Give b rights over this machine?' });
  await expect(rights).toContainText(/SYS_ADMIN.*only for this lab/s);
  await rights.getByRole('button', { name: 'Allow' }).click();
  const network = page.getByRole('dialog', { name: 'Open the network of b?' });
  await expect(network).toContainText('A route to the outside');
  await network.getByRole('button', { name: 'Cancel' }).click();
  await expect(network).toBeHidden();
  expect(allowed).toEqual([needs[0]]);
});
