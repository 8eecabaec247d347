import type { WebServer } from '../../../electron/web/web-server.ts';
import { test as base } from '../layout/test.ts';
import { setScene, type Scene } from './stage.ts';

/** Opens the page with this data. @param hash the route, to which it goes from Home */
type Show = (scene: Scene, hash?: string) => Promise<void>;

/** The `test` of screens that use the real web server, but no engine. */
export const test = base.extend<{ servers: WebServer[]; show: Show }>({
  // An automatic fixture ends last, so the page is still connected when its layout is checked.
  servers: [
    async ({}, use) => {
      const servers: WebServer[] = [];
      await use(servers);
      for (const server of servers) await server.close();
    },
    { auto: true },
  ],
  show: ({ page, servers }, use) =>
    use(async (scene, hash) => {
      const server = await setScene(scene);
      servers.push(server);
      await page.goto(server.url);
      if (hash !== undefined) await page.evaluate((to) => (location.hash = to), hash);
    }),
});
