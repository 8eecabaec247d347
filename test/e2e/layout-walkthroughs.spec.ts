import { expect, test } from '@playwright/test';
import { findNextInCourse } from '../../electron/features/walkthroughs/storage/shipped.ts';
import { healthy } from './lab/screen.ts';
import { labView } from './lab/views.ts';
import { viewOfStep } from './lab/walkthrough.ts';
import { longName, openLab } from './layout/labs.ts';
import { expectFits, windows } from './layout/layout.ts';
import { walkMenus } from './layout/walk.ts';
import { courseCards, shipped } from './shell/real-cards.ts';

// A trace of so many steps would take longer than the steps.
test.use({ trace: 'off' });
test.describe.configure({ mode: 'parallel' });

for (const viewport of windows)
  test.describe(`${viewport.width} wide`, () => {
    test.use({ viewport, reducedMotion: 'reduce' });

    test('nothing is clipped or covered at any step of a shipped walkthrough', async ({ page }) => {
      test.slow();
      const server = await openLab(page, labView({ ...healthy, name: longName }));
      const pane = page.getByRole('region', { name: 'Walkthrough' });
      server.walkthroughs(courseCards);
      for (const [name, walkthrough] of shipped) {
        for (const [at, { title }] of walkthrough.steps.entries()) {
          server.walkthrough(viewOfStep(walkthrough, longName, at));
          await expect(pane.getByRole('heading', { name: title })).toBeVisible();
          await expectFits(page, `step ${at + 1} of ${name}`);
        }
        const end = { learned: walkthrough.learned ?? [], next: findNextInCourse(name) };
        server.walkthrough(viewOfStep(walkthrough, longName, walkthrough.steps.length - 1, { end }));
        await expect(pane.getByRole('heading', { name: 'What you learned' })).toBeVisible();
        await expectFits(page, `the end of ${name}`);
      }
      await walkMenus(page, pane.locator('[aria-haspopup="menu"]'), new Set());
    });
  });
