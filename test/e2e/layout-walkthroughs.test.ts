import { expect, test } from '@playwright/test';
import { recipes } from '../../electron/recipes/index.ts';
import { readWalkthrough } from '../../electron/walkthroughs/read-walkthrough.ts';
import { pathOf, shippedNames, textOf } from '../../electron/walkthroughs/shipped.ts';
import { healthy } from './lab/screen.ts';
import { labView } from './lab/views.ts';
import { viewOfStep } from './lab/walkthrough.ts';
import { longName, openLab } from './layout/labs.ts';
import { expectFits, windows } from './layout/layout.ts';

// A trace of so many steps would take longer than the steps.
test.use({ trace: 'off' });
test.describe.configure({ mode: 'parallel' });

for (const viewport of windows)
  test.describe(`${viewport.width} wide`, () => {
    test.use({ viewport, reducedMotion: 'reduce' });

    test('nothing is clipped or covered at any step of a shipped walkthrough', async ({ page }) => {
      test.slow();
      const door = await openLab(page, labView({ ...healthy, name: longName }));
      const pane = page.getByRole('region', { name: 'Walkthrough' });
      for (const name of await shippedNames()) {
        const { walkthrough } = readWalkthrough(await textOf(await pathOf(name)), recipes);
        if (walkthrough === null) throw new Error(`${name} cannot be read.`);
        for (const [at, { title }] of walkthrough.steps.entries()) {
          door.walkthrough(viewOfStep(walkthrough, longName, at));
          await expect(pane.getByRole('heading', { name: title })).toBeVisible();
          await expectFits(page, `step ${at + 1} of ${name}`);
        }
      }
    });
  });
