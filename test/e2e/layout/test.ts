import { test as base } from '@playwright/test';
import { expectLayout } from './layout.ts';

/** The `test` of all screens. It also checks the layout of the page on which a test ends. */
export const test = base.extend({
  page: async ({ page }, use, info) => {
    await use(page);
    if (info.status === 'passed' && !page.isClosed()) await expectLayout(page, `the end of "${info.title}"`);
  },
});
