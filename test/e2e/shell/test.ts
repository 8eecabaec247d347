import type { WebServer } from '../../../electron/web/web-server.ts';
import { test as base } from '../layout/test.ts';
import { setScene, type Scene } from './stage.ts';

/** Opens the page with this data. @param hash the route, to which it goes from Home */
type Show = (scene: Scene, hash?: string) => Promise<void>;

/** The `test` of screens that use the real web server, but no engine. */
export const test = base.extend<{ doors: WebServer[]; show: Show }>({
  // An automatic fixture ends last, so the page is still connected when its layout is checked.
  doors: [
    async ({}, use) => {
      const doors: WebServer[] = [];
      await use(doors);
      for (const door of doors) await door.close();
    },
    { auto: true },
  ],
  show: ({ page, doors }, use) =>
    use(async (scene, hash) => {
      const door = await setScene(scene);
      doors.push(door);
      await page.goto(door.url);
      if (hash !== undefined) await page.evaluate((to) => (location.hash = to), hash);
    }),
});
