import { test as base } from '@playwright/test';
import { expectFitsBoth } from './layout.ts';

/** The `test` of all screens. It also checks the layout of the page on which a test ends. */
export const test = base.extend({
  page: async ({ page }, use, info) => {
    await use(page);
    if (info.status === 'passed') await expectFitsBoth(page, `the end of "${info.title}"`);
  },
});
