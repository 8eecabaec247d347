import { expect, test, type Page } from '@playwright/test';
import type { LabView } from '../../shared/model/lab.ts';
import { KnownLinks } from '../../shared/verdict/known-links.ts';
import { withLinkFaultEffects } from '../../shared/verdict/mark-links.ts';
import { cutsOf, withFaults } from './lab/links.ts';
import { lxdView } from './lab/lxd-views.ts';
import { openView } from './lab/screen.ts';

// Each scene leaves its picture in the test's output folder, for comparing it with the design.

const zoneNames = ['frankfurt-main', 'rack-b', 'rack-c'];
const windows = [
  { width: 1440, height: 900 },
  { width: 1024, height: 700 },
];

function isolate(view: LabView, node: string): LabView {
  const cutView = withFaults(view, cutsOf(view, { shape: 'isolate', node }));
  const links = new KnownLinks(cutView);
  return { ...cutView, databases: cutView.databases.map((database) => withLinkFaultEffects(database, links)) };
}

/** Lists the texts on the canvas that end in an ellipsis, on their only line or on their last. */
const listCutLabels = (page: Page) =>
  page.locator('.canvas :is(b, span, p, em, code)').evaluateAll((labels) =>
    labels.flatMap((label) => {
      const { textOverflow, webkitLineClamp } = getComputedStyle(label);
      const isTooWide = textOverflow === 'ellipsis' && label.clientWidth > 1 && label.scrollWidth > label.clientWidth;
      const isTooHigh = webkitLineClamp !== 'none' && label.scrollHeight > label.clientHeight + 4;
      return isTooWide || isTooHigh ? [label.textContent] : [];
    }),
  );

for (const nodes of [1, 2, 3, 5, 9, 50])
  for (const hasZones of [false, true])
    test(`no label is cut with ${nodes} nodes${hasZones ? ' in zones' : ''}`, async ({ page }, info) => {
      const domains = Array.from({ length: nodes }, (_, index) => zoneNames[index % zoneNames.length]!);
      const healthy = lxdView({ nodes, kept: 'little', ...(hasZones && { domains }) });
      const server = await openView(page, healthy);
      const scenes = nodes === 1 ? { healthy } : { healthy, partition: isolate(healthy, 'node-2') };
      for (const [scene, view] of Object.entries(scenes)) {
        server.push(view);
        if (scene === 'partition') await expect(page.getByRole('group', { name: 'Side B' })).toBeVisible();
        for (const size of windows) {
          await page.emulateMedia({ colorScheme: (size.width === 1440) === hasZones ? 'light' : 'dark' });
          await page.setViewportSize(size);
          await page.screenshot({ path: info.outputPath(`${scene}-${size.width}.png`), animations: 'disabled' });
          await expect
            .configure({ soft: true })
            .poll(() => listCutLabels(page), { message: `${scene}, ${size.width}`, timeout: 2000 })
            .toEqual([]);
        }
      }
    });
