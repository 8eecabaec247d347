import { chromiumPath } from '../runner/chromium.ts';
import { chromium } from '@playwright/test';
import { join } from 'node:path';
import type { LabView } from '../../shared/model/lab.ts';
import { record } from '../e2e/lab/record.ts';
import { labView, type Shape } from '../e2e/lab/views.ts';
import { frames, mean } from './frames.ts';
import { compare, format, percentile, roundsOr, type Result } from './measure.ts';
import { openPage } from './open-page.ts';
import { openStagedServer, type StagedServer } from './staged-server.ts';

const folder = join(import.meta.dirname, 'renderer');
const healthy: Shape = { nodes: 3, leaders: { cluster: 2, nb: 1, sb: 3 }, terms: { cluster: 2, nb: 3, sb: 2 } };
const viewport = { width: 1440, height: 900 };
/** Milliseconds between two views that differ in one node. */
const viewIntervalMs = 250;

/**
 * Milliseconds per frame while the canvas is panned and zoomed with one wheel event per frame, and one node changes
 * four times a second. Compared with an empty page that gets the same events. Rendering uses the processor, not a
 * graphics card.
 */
export async function benchCanvas(): Promise<Result[]> {
  const browser = await chromium.launch({ executablePath: chromiumPath });
  try {
    const empty = await browser.newPage({ viewport });
    const results: Result[] = [];
    for (const [nodes, bar] of [
      [50, 1.3],
      [200, 1.6],
    ] as const) {
      const page = await browser.newPage({ viewport });
      const view = labView({ ...healthy, nodes });
      const server = await openStagedServer(folder, view, record(view, null));
      await openPage(page, server.url);
      await page.locator('[data-node]').last().waitFor();
      const p95FrameTimesMs: number[] = [];
      const name = `frame of the canvas, ${nodes} nodes`;
      const result = await compare({
        name,
        unit: 'ms',
        rounds: roundsOr(8),
        bar,
        subject: async () => {
          await page.bringToFront();
          const ticking = startViewUpdates(server, view);
          try {
            const spans = await frames(page, '.svelte-flow__pane');
            p95FrameTimesMs.push(percentile(spans, 0.95));
            return mean(spans);
          } finally {
            clearInterval(ticking);
          }
        },
        reference: async () => {
          await empty.bringToFront();
          return mean(await frames(empty, 'body'));
        },
      });
      results.push({
        ...result,
        where: [`95 of 100 frames of the canvas took at most ${format(percentile(p95FrameTimesMs, 0.5))} ms`],
      });
      await page.close();
      await server.close();
    }
    return results;
  } finally {
    await browser.close();
  }
}

/** Periodically sends the page a lab view in which a different node is paused. Returns the interval timer. */
function startViewUpdates(server: StagedServer, view: LabView): NodeJS.Timeout {
  let round = 0;
  return setInterval(() => {
    round += 1;
    const paused = round % view.nodes.length;
    server.push({
      ...view,
      at: Date.now(),
      nodes: view.nodes.map((node, index) =>
        index === paused ? { ...node, state: 'paused', since: Date.now() } : node,
      ),
    });
  }, viewIntervalMs);
}
