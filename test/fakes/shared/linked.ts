import type { DatabaseView } from '../../../shared/model/database.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { Warning } from '../../../shared/model/warning.ts';
import type { LinkState } from '../../../shared/model/link.ts';
import { KnownLinks } from '../../../shared/verdict/known-links.ts';
import { withLinkWarnings } from '../../../shared/verdict/link-warnings.ts';
import { withLinkFaultEffects } from '../../../shared/verdict/mark-links.ts';

const observed = { source: 'test', observedAt: 1000, answers: true };

/**
 * Builds a link fault in both directions between two nodes, given by their numbers. The default fault is a cut (100%
 * loss).
 */
export const linkFaultBetween = (a: number, b: number, fault: Partial<LinkState> = {}): readonly LinkState[] => [
  { from: `node-${a}`, to: `node-${b}`, delayMs: 0, loss: 100, ...fault },
  { from: `node-${b}`, to: `node-${a}`, delayMs: 0, loss: 100, ...fault },
];

/** Builds a partition: a link fault between each node of `side` and each node of `other`. */
export const partitionFaults = (side: readonly number[], other: readonly number[], fault: Partial<LinkState> = {}) =>
  side.flatMap((a) => other.flatMap((b) => linkFaultBetween(a, b, fault)));

/**
 * Builds the view of the lab `demo`, with a running node for each replica and these link faults in its only network,
 * including the replica marks and warnings that the faults cause.
 * In the options, `entry` names a load balancer node to add, and `warnings` are the observers' warnings.
 */
export function buildViewWithLinkFaults(
  databases: readonly DatabaseView[],
  links: readonly LinkState[],
  { entry, warnings = [] }: { readonly entry?: string; readonly warnings?: readonly Warning[] } = {},
): LabView {
  const names = [...new Set(databases.flatMap(({ replicas }) => replicas.map(({ node }) => node)))];
  const baseView: LabView = {
    name: 'demo',
    request: { name: 'demo', recipe: 'test', nodes: names.length, memoryMiB: 256, settings: {} },
    recipeTitle: 'Test',
    createdAt: 0,
    state: 'complete',
    runId: null,
    observed: true,
    nodes: [...names, ...(entry === undefined ? [] : [entry])].map((name, index) => ({
      name,
      ...(name === entry ? { auxiliary: 'balancer', entry: true } : {}),
      id: name,
      state: 'running',
      since: 0,
      exitCode: null,
      ended: null,
      cut: false,
      addresses: [{ network: 'demo-mgmt', address: `172.28.31.${11 + index}`, connected: true }],
      services: [],
      usage: null,
      memoryLimitMiB: 256,
      answers: observed,
    })),
    networks: [{ name: 'demo-mgmt', id: 'mgmt', role: 'mgmt', title: 'Management', subnet: '172.28.31.0/24', links }],
    tunnels: [],
    members: [],
    databases,
    logical: { switches: [], routers: [], ports: [], chassis: [], nb: observed, sb: observed },
    entities: null,
    warnings,
    at: 1000,
  };
  const known = new KnownLinks(baseView);
  const marked = { ...baseView, databases: databases.map((one) => withLinkFaultEffects(one, known)) };
  return { ...marked, warnings: withLinkWarnings(marked, known) };
}

/** Gives a view the nodes and the network of a lab with these link faults, and leaves its databases as they are. */
export function withLinkFaults(view: LabView, links: readonly LinkState[]): LabView {
  const { nodes, networks } = buildViewWithLinkFaults(view.databases, links);
  return { ...view, nodes, networks };
}
