import { test } from '@playwright/test';
import { healthy, nodeOn } from './lab/screen.ts';
import { labView } from './lab/views.ts';
import { labs, longName, openLab } from './layout/labs.ts';
import { expectFits, windows } from './layout/layout.ts';
import { close, walkMenus } from './layout/walk.ts';
import { LabPage } from './lab-page.ts';

// A trace of so many steps would take longer than the steps.
test.use({ trace: 'off' });
test.describe.configure({ mode: 'parallel' });

for (const viewport of windows)
  test.describe(`${viewport.width} wide`, () => {
    test.use({ viewport, reducedMotion: 'reduce' });

    for (const [name, view] of Object.entries(labs))
      test(`nothing is clipped or covered in any panel, menu or dialog: ${name}`, async ({ page }) => {
        await openLab(page, view());
        const seen = new Set<string>();
        // Only the actions differ between recipes.
        const label = name === 'MicroOVN' ? '' : '[aria-label^="Actions"]';
        const menus = page.locator(`[aria-haspopup="menu"]${label}:visible`);
        await expectFits(page, 'the lab');
        await walkMenus(
          page,
          page.getByRole('banner').locator(name === 'MicroOVN' ? menus : '[aria-label^="More"]'),
          seen,
        );
        await new LabPage(page).showRecipe();
        await expectFits(page, 'the panel of the lab');

        for (const node of ['node-1', 'node-2']) {
          await nodeOn(page, node).click({ position: { x: 4, y: 4 } });
          await expectFits(page, `the panel of ${node}`);
        }
        await walkMenus(page, page.getByRole('complementary').locator(menus), seen);

        await page.getByRole('region', { name: 'Quorum' }).locator('[aria-pressed]').first().click();
        await expectFits(page, 'the panel of a database');
      });

    test('nothing is clipped or covered in the dock and the palette', async ({ page }) => {
      await openLab(page, labView({ ...healthy, name: longName }));
      for (const tab of await page.getByRole('tab').all()) {
        await tab.click();
        await expectFits(page, `the tab "${await tab.innerText()}"`);
      }
      await page.locator('button.find').click();
      await page.getByRole('dialog').waitFor();
      await expectFits(page, 'the palette');
      await close(page, page.getByRole('dialog'));
    });
  });
