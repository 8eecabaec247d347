import { expect, type Locator, type Page } from '@playwright/test';
import { expectFits } from './layout.ts';

const layers = '[role="dialog"], [role="alertdialog"], [role="menu"]';
const usable = '[role="menuitem"]:not([aria-disabled="true"], [aria-haspopup]) .words > span';

/**
 * Checks the menus of these buttons, their submenus, and the dialog of each item that has one.
 * @param seen titles of the items that need not be opened again
 */
export async function walkMenus(page: Page, buttons: Locator, seen: Set<string>): Promise<void> {
  for (const trigger of await buttons.all()) await walkMenu(page, () => trigger.click(), seen);
}

async function walkMenu(page: Page, open: () => Promise<void>, seen: Set<string>): Promise<void> {
  await open();
  const menu = page.getByRole('menu').last();
  await expectFits(page, `the menu "${await menu.getAttribute('aria-label')}"`);
  const titles = (await menu.locator(usable).allInnerTexts()).filter((one) => one.endsWith('…') && !seen.has(one));
  const submenus = (await menu.locator('[aria-haspopup]').allInnerTexts()).map((one) =>
    one.trim().replace(/\n.*/s, ''),
  );
  await close(page, page.locator(layers));
  for (const title of titles) {
    seen.add(title);
    await open();
    await menu.locator(usable).getByText(title, { exact: true }).first().click();
    await expectFits(page, `what "${title}" opens`);
    await close(page, page.locator(layers));
  }
  for (const name of submenus) {
    const openSubmenu = async () => {
      await open();
      await menu
        .locator('[aria-haspopup]')
        .filter({ has: page.getByText(name, { exact: true }) })
        .click();
      await expect(menu).toHaveAttribute('aria-label', name);
    };
    await walkMenu(page, openSubmenu, seen);
  }
}

/** Presses Escape until the menu or dialog has closed. A dialog ignores the key until it has the focus. */
export async function close(page: Page, open: Locator): Promise<void> {
  await expect(async () => {
    if ((await open.count()) > 0) await page.keyboard.press('Escape');
    await expect(open).toHaveCount(0, { timeout: 500 });
  }).toPass({ timeout: 20_000 });
}
