import { expect, it, vi } from 'vitest';
import type { FoundNode } from '../../engines/found-resources.ts';
import { buildZoneLabel } from '../../engines/labels.ts';
import { ZoneMemory } from './zone-memory.ts';

it('passes a changed zone on to later observers, and writes nothing while the labels are right', async () => {
  const files = new Map<string, Uint8Array>();
  const node = { id: '1', node: 'node-1', state: 'running', labels: buildZoneLabel('east') } as FoundNode;
  /** Observes the lab as a new process would. @param reportedZone missing while the cluster has no quorum */
  const observe = async (reportedZone?: string) => {
    const memory = new ZoneMemory({
      nodes: { all: [node] },
      now: Date.now,
      reportChange: () => undefined,
      engine: {
        copyFrom: async (id) => files.get(id) ?? null,
        copyInto: async (id, [file]) => void files.set(id, Buffer.from(file?.content ?? '')),
      },
    });
    memory.follow();
    if (reportedZone !== undefined) memory.report(new Map([['node-1', reportedZone]]));
    await vi.waitUntil(() => memory.settled);
    memory.close();
    return memory.zones.get('node-1');
  };
  await observe('east');
  expect(files.size).toBe(0);
  for (const zone of ['west', 'default', 'east']) {
    await observe(zone);
    expect(await observe()).toBe(zone);
  }
});
