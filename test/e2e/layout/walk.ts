import { expect, type Locator, type Page } from '@playwright/test';
import { expectFits } from './layout.ts';

/**
 * Checks the menus of these buttons, and the dialog of each item that has one.
 * @param seen titles of the items that need not be opened again
 */
export async function walkMenus(page: Page, buttons: Locator, seen: Set<string>): Promise<void> {
  for (const trigger of await buttons.all()) {
    await trigger.click();
    const menu = page.getByRole('menu');
    await expectFits(page, `the menu "${await menu.getAttribute('aria-label')}"`);
    const items = menu.locator('[role="menuitem"]:not([aria-disabled="true"], [aria-haspopup]) .words > span');
    const titles = (await items.allInnerTexts()).filter((title) => title.endsWith('…') && !seen.has(title));
    await close(page, menu);
    for (const title of titles) {
      seen.add(title);
      await trigger.click();
      await items.getByText(title, { exact: true }).first().click();
      await expectFits(page, `what "${title}" opens`);
      await close(page, page.locator('[role="dialog"], [role="alertdialog"], [role="menu"]'));
    }
  }
}

/** Presses Escape until it is gone. A dialog ignores the key until it has the focus. */
export async function close(page: Page, layers: Locator): Promise<void> {
  await expect(async () => {
    if ((await layers.count()) > 0) await page.keyboard.press('Escape');
    await expect(layers).toHaveCount(0, { timeout: 500 });
  }).toPass({ timeout: 20_000 });
}
