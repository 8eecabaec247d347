import { expect, type Locator, type Page } from '@playwright/test';
import type { LabView } from '../../../shared/model/lab.ts';
import { fileURLToPath } from 'node:url';
import { ScreenServer } from './screen-server.ts';
import { record } from './record.ts';
import { labView, type Shape } from './views.ts';

const folder = process.env['QUORATE_PAGE'] ?? fileURLToPath(new URL('../../../dist/renderer', import.meta.url));

/** Three nodes, each of which leads one of the three databases. */
export const healthy: Shape = { nodes: 3, leaders: { cluster: 2, nb: 1, sb: 3 }, terms: { cluster: 2, nb: 3, sb: 2 } };

/** Opens the lab's screen without a backend. The test sends the views. */
export async function openScreen(page: Page, shape: Shape = healthy): Promise<ScreenServer> {
  return openView(page, labView(shape));
}

/**
 * Opens the lab's screen with a fake backend and a view of any recipe.
 * @param answers responses defined by the test, by RPC method name
 */
export async function openView(
  page: Page,
  view: LabView,
  answers: ScreenServer['answers'] = {},
): Promise<ScreenServer> {
  const server = new ScreenServer(view, record(view, null));
  Object.assign(server.answers, answers);
  page.on('console', (message) => {
    if (message.type() === 'error' || message.type() === 'warning') server.complaints.push(message.text());
  });
  await server.open(page, folder);
  await expect(page.locator('[data-node]').first()).toBeVisible();
  return server;
}

/** The input of all terminals so far, in pieces such as `node-1: l`. */
export function typed(server: ScreenServer): readonly string[] {
  return server.calls.flatMap((call) => {
    const input = call.input as { node?: string; text?: string };
    return call.name === 'typed' ? [`${input.node ?? ''}: ${input.text ?? ''}`] : [];
  });
}

/** Shows or hides a layer of the canvas. */
export async function toggleLayer(page: Page, name: string): Promise<void> {
  await page.getByRole('button', { name: 'Layers and legend' }).click();
  await page.getByRole('checkbox', { name }).click();
  await page.keyboard.press('Escape');
}

/** The card of a node on the canvas. */
export const nodeOn = (page: Page, name: string): Locator => page.locator(`[data-node="${name}"]`);
