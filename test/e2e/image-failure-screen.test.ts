import { expect } from '@playwright/test';
import { test } from './shell/test.ts';
import { addBuildFix } from '../../electron/engines/images/build-fix.ts';
import { recipes } from '../../electron/products/index.ts';
import { LabError, toWireError } from '../../shared/errors.ts';
import type { RecipeCard } from '../../shared/model/recipe-card.ts';
import { expectAccessible } from './axe.ts';

const detail = "Err:1 trixie InRelease\n  Temporary failure resolving 'mirror.example'";
const failed = new LabError('image/build-failed', 'The image quorate/microovn:652212c5 could not be built.', {
  detail,
});
const cards = [...recipes.values()].map(({ info }): RecipeCard =>
  info.kind === 'microovn'
    ? { ...info, image: 'to-build', imageError: toWireError(addBuildFix(failed)) }
    : { ...info, image: 'ready' },
);

test('a failed build shows in the row of its recipe, with the remedy and the output', async ({ page, show }) => {
  await page.emulateMedia({ reducedMotion: 'reduce' });
  await show({ calls: { 'recipe.list': () => Promise.resolve(cards) } });
  const card = page.getByRole('article', { name: 'MicroOVN' });
  await expect(card).toContainText(/Image build failed/);
  await expect(page.getByText('Image build failed')).toHaveCount(1);
  await expect(card.getByRole('button', { name: 'Deploy MicroOVN' })).toBeEnabled();
  for (const colorScheme of ['light', 'dark'] as const) {
    await page.emulateMedia({ colorScheme });
    await expect(page.locator('html')).toHaveAttribute('data-theme', colorScheme);
    await expectAccessible(page, `failed image, ${colorScheme}`);
    for (const size of [
      { width: 1440, height: 900 },
      { width: 1024, height: 700 },
    ]) {
      await page.setViewportSize(size);
      await page.screenshot({ path: test.info().outputPath(`${colorScheme}-${size.width}.png`) });
    }
  }
  await card.getByRole('button', { name: 'Show why…' }).click();
  await expect(page.getByRole('dialog')).toContainText('Check the network, DNS and proxy');
  await expect(page.getByRole('dialog')).toContainText("Temporary failure resolving 'mirror.example'");
  await page.screenshot({ path: test.info().outputPath('output.png'), animations: 'disabled' });
});
