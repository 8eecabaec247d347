import { expect, vi } from 'vitest';
import type { DrillFault } from '../../../shared/model/drill.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { cluster, database, replica } from '../shared/replicas.ts';
import type { StepTaskContext } from '../../../electron/core/steps/step.ts';
import { DrillMeasurement } from '../../../electron/features/trials/drill/drill-measurement.ts';
import { ovnDrillWorkloads } from '../../../electron/products/ovn/client/workloads.ts';
import type { TestServers } from './servers.ts';
import { LabError } from '../../../shared/errors.ts';
import { TrialClients } from '../../../electron/features/trials/clients/trial-clients.ts';
import { TrialRows } from '../../../electron/features/trials/clients/trial-rows.ts';

/** Builds a lab view with one Raft database, in which the first voter that is up leads. */
export const clusterView = (...conditions: Parameters<typeof cluster>[0]) => buildDrillView([cluster(conditions)]);
/** Builds a lab view with an active-backup pair, in which only the node numbered `active` responds and is active. */
export const pairView = (active: number | null) =>
  buildDrillView([
    database(
      [1, 2].map((n) =>
        replica(n, {
          votes: false,
          leads: n === active,
          answers: n === active,
          role: n === active ? 'active' : 'backup',
        }),
      ),
      { protocol: 'ovsdb-sync' },
    ),
  ]);
/** Builds a minimal view of a three-node lab with these databases. The `down` nodes are stopped. */
export const buildDrillView = (databases: LabView['databases'], down: readonly string[] = []) =>
  ({
    databases,
    entities: null,
    nodes: ['node-1', 'node-2', 'node-3'].map((name) => ({
      name,
      state: down.includes(name) ? 'stopped' : 'running',
      cut: false,
    })),
    networks: [],
    logical: {},
  }) as unknown as LabView;

/** Creates the clients of the trial `d1`, which connect to in-memory servers. */
export const createInMemoryClients = (servers: TestServers, nodes: readonly string[] = [], holder?: () => string) =>
  new TrialClients({
    id: 'd1',
    lab: 'a',
    nodes,
    createClient: (node) => servers.client(holder, node),
    createChannelWatch: servers.channels.createWatch,
    timeoutFactors: { engine: 1, links: 1 },
    closeRelays: () => undefined,
  });

/**
 * Creates a failover drill against in-memory servers. By default it kills the leader, node-1. In the result, `strike`
 * injects the fault, `see` delivers a new lab view, `arrive` reports that a workload has moved to a node, `remove`
 * deletes the drill's rows, and `destroy` simulates the lab's removal.
 * @param holder returns the node that holds the virtual IP address, if there is one
 */
export function openDrill(
  servers: TestServers,
  before: LabView,
  options: { fault?: DrillFault; target?: string; limit?: number; clients?: readonly string[] } = {},
  holder?: () => string,
) {
  const { fault = 'kill', target = 'node-1', limit = 60 } = options;
  let sendView: (view: LabView) => void = () => {};
  let latest = before;
  let notifyLabGone: (error: LabError) => void = () => {};
  let arrive: (name: string, node: string, at: number | null) => void = () => {};
  const breakNode = vi.fn(() => Promise.resolve(servers.get(target).die()));
  const clients = createInMemoryClients(servers, options.clients, holder);
  const rows = new TrialRows(clients);
  const drill = new DrillMeasurement(
    {
      lab: 'a',
      recipe: 'ovn-raft',
      database: { id: 'nb', title: 'OVN Northbound' },
      target,
      wasLeader: true,
      writerNode: 'node-2',
      faultEventText: `${target} killed`,
      getRepairCommands: () => [{ on: 'engine', line: `docker start a-${target}` }],
      failoverResources: ovnDrillWorkloads.listFailoverResources(before, target),
      parameters: { fault, target: 'leader', restore: false, limit },
    },
    {
      clients,
      rows,
      watchViews: (onView, onGone) => {
        notifyLabGone = onGone;
        sendView = (view) => {
          latest = view;
          onView({ ...view, at: Date.now() });
        };
        sendView(latest);
        return () => (sendView = () => {});
      },
      watchAddressArrivals: (onArrival) => {
        arrive = onArrival;
        return () => (arrive = () => {});
      },
      startPings: null,
    },
  );
  const notes: string[] = [];
  const abort = new AbortController();
  const task: StepTaskContext = { signal: abort.signal, note: (text) => notes.push(text), notifyChange: () => {} };
  return {
    drill,
    task,
    notes,
    breakNode,
    strike: () => advanceUntilSettled(drill.injectFault(task, breakNode)),
    remove: async () => (drill.cleanupError = await advanceUntilSettled(rows.remove(task))),
    close: () => {
      drill.close();
      clients.close();
    },
    see: (view: LabView) => sendView(view),
    arrive: (name: string, node: string) => arrive(name, node, null),
    destroy: () => notifyLabGone(new LabError('input/unknown', 'a was destroyed.')),
  };
}

/**
 * Advances the fake timers until `work` settles, and returns its result. Fails the test if that takes longer than
 * `timeoutMs`.
 */
export async function advanceUntilSettled<T>(work: Promise<T>, timeoutMs = 200_000): Promise<T> {
  let isSettled = false;
  const ended = work.finally(() => (isSettled = true));
  ended.catch(() => undefined);
  for (let ms = 0; !isSettled && ms < timeoutMs; ms += 50) await vi.advanceTimersByTimeAsync(ms === 0 ? 0 : 50);
  expect(isSettled).toBe(true);
  return ended;
}
/** Advances the fake timers. */
export const advanceFakeTime = (ms: number) => vi.advanceTimersByTimeAsync(ms);
/** Returns the rows stored on one server. */
export const getServerRows = (servers: TestServers, name: string) => servers.get(name).rows;
