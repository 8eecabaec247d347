import type { DatabaseView } from '../../../shared/model/database.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { NodeView } from '../../../shared/model/node.ts';

const responds = { source: 'test', observedAt: 1000, answers: true };

/** Builds the view of a complete lab of three nodes, which have run for a minute. */
export function threeNodeLab(
  databases: readonly DatabaseView[],
  overrides: Partial<LabView> = {},
  nodeOverrides: Readonly<Record<string, Partial<NodeView>>> = {},
): LabView {
  return {
    name: 'lab',
    request: { name: 'lab', recipe: 'test', nodes: 3, memoryMiB: 256, settings: {} },
    recipeTitle: 'Test',
    createdAt: 0,
    state: 'complete',
    runId: null,
    observed: true,
    nodes: [1, 2, 3].map((number) => ({
      name: `node-${number}`,
      id: `id-${number}`,
      state: 'running',
      since: 0,
      exitCode: null,
      ended: null,
      cut: false,
      addresses: [{ network: 'lab-mgmt', address: `172.28.31.${10 + number}`, connected: true }],
      services: [],
      usage: null,
      memoryLimitMiB: 256,
      answers: responds,
      ...nodeOverrides[`node-${number}`],
    })),
    networks: [],
    tunnels: [],
    members: [],
    databases,
    logical: { switches: [], routers: [], ports: [], chassis: [], nb: responds, sb: responds },
    entities: null,
    warnings: [],
    at: 60_000,
    ...overrides,
  };
}
