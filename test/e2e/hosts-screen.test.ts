import { expect } from '@playwright/test';
import { test } from './layout/test.ts';
import type { LabView } from '../../shared/model/lab.ts';
import { healthy, nodeOn, openView } from './lab/screen.ts';
import { labView } from './lab/views.ts';

/** A lab whose nodes are on these hosts. @param away the host that does not respond */
function viewOn(hosts: readonly string[], away?: string): LabView {
  const view = labView({ ...healthy, nodes: hosts.length });
  const nodes = view.nodes.map((node, index) => {
    const host = hosts[index] ?? '';
    return { ...node, host, ...(host === away ? { state: 'unreachable' as const } : {}) };
  });
  return { ...view, nodes };
}

test('the nodes of each host are framed, and the headline says which host the lab can lose', async ({ page }) => {
  const server = await openView(page, viewOn(['m1', 'm2', 'm1']));
  await expect(page.getByRole('heading', { level: 1 })).toHaveText('Can lose any 1 node, or host m2');
  const frame = (host: string) => page.locator('.host', { hasText: host });
  const first = await frame('m1').boundingBox();
  for (const node of ['node-1', 'node-3']) {
    const box = await nodeOn(page, node).boundingBox();
    expect(box?.x).toBeGreaterThan(first?.x ?? Infinity);
    expect((box?.x ?? 0) + (box?.width ?? 0)).toBeLessThan((first?.x ?? 0) + (first?.width ?? 0));
  }
  server.push(viewOn(['m1', 'm2', 'm1'], 'm2'));
  await expect(frame('m2')).toHaveClass(/away/);
  await expect(nodeOn(page, 'node-2')).toContainText('host does not respond');
  expect(server.complaints).toEqual([]);
});
