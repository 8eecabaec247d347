import { expect, type Locator, type Page } from '@playwright/test';

/** Deploys a lab with this name through the options dialog. The page then shows the steps of the run. */
export async function deployNamed(page: Page, title: string, name: string): Promise<void> {
  await page.getByRole('button', { name: `Options… ${title}` }).click();
  await page.getByLabel('Name', { exact: true }).fill(name);
  await page.getByRole('button', { name: `Deploy ${name}` }).click();
  await expect(page).toHaveURL(new RegExp(`#/lab/${name}$`));
}

/** The steps of the run on the page. */
export function stepsOf(page: Page): Locator {
  return page.getByRole('region', { name: /^(Deploy|Finish|Form(?! the)|Destroy|Add|Remove) / });
}

/** A running step, found by a part of its command. Other steps may run at the same time. */
export function currentStep(page: Page, command: string): Locator {
  return stepsOf(page).locator('[aria-current="step"]').filter({ hasText: command }).first();
}

/** A step of the run, found by its title. */
export function stepOf(page: Page, title: string): Locator {
  return stepsOf(page).getByRole('listitem').filter({ hasText: title });
}

/** Waits until a deploy has ended, and closes its card unless `keepsCard` is set. */
export async function deployed(page: Page, { timeout = 120_000, keepsCard = false } = {}): Promise<void> {
  await expect(stepsOf(page)).toContainText(/Deployed · .* in total/, { timeout });
  if (!keepsCard)
    await stepsOf(page)
      .getByRole('button', { name: /^Close/ })
      .click();
}

/** Switches a deploy's card from the product's commands to all steps. */
export const showAllCommands = (page: Page): Promise<void> =>
  stepsOf(page)
    .getByRole('button', { name: /^Show all \d+ commands$/ })
    .click();
