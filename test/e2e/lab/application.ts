import { planPartition } from '../../../shared/links/partition.ts';
import type { ApplicationReport } from '../../../shared/model/application.ts';
import type { ClientNodeView } from '../../../shared/model/client-node.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { LinkInput, Partition } from '../../../shared/model/link.ts';
import { withFaults } from './links.ts';

/** Builds a running client node that is connected to node-1. */
export const clientNode = (changes: Partial<ClientNodeView> = {}): ClientNodeView => ({
  name: 'app',
  image: 'shop-tests',
  state: 'running',
  since: null,
  addresses: [{ network: 'mgmt', address: '172.28.31.201', connected: true }],
  links: [],
  connections: [{ node: 'node-1', count: 2 }],
  ...changes,
});

/** Returns the lab view with a partition, which also applies to its client nodes. */
export function withPartition(view: LabView, partition: Partition): LabView {
  const { links, clientLinks = [] } = planPartition(view, partition);
  const toCut = ({ from, to }: LinkInput) => ({ from, to, delayMs: 0, loss: 100, network: 'mgmt' });
  const clients = (view.clients ?? []).map((client) => ({
    ...client,
    links: clientLinks.filter(({ from, to }) => from === client.name || to === client.name).map(toCut),
  }));
  const faults = links.map(({ from, to }) => ({ from, to, delayMs: 0, loss: 100 }));
  return { ...withFaults(view, faults), clients };
}

const orderLine = (ms: number, count: number) =>
  ({ ms, stream: 'stdout', text: `${count} orders are stored` }) as const;

/** An application that hangs from the partition of the fixture `splitBrain` until it ends, and then fails. */
export const hangingApplication: ApplicationReport = {
  name: 'app',
  image: 'shop-tests',
  command: 'npm test',
  outcome: 'failed',
  summary: 'app failed: it exited with 1',
  exitCode: 1,
  startedAt: -900,
  readyAt: -200,
  endedAt: 27_000,
  longestSilence: { from: 3800, to: 20_400 },
  lineCount: 34,
  lines: [
    { ms: -200, stream: 'stdout', text: 'connected' },
    ...Array.from({ length: 20 }, (_, index) => orderLine(index * 200, index + 1)),
    { ms: 20_400, stream: 'stderr', text: '172.28.31.11: <b>Connection terminated</b> unexpectedly' },
    ...Array.from({ length: 11 }, (_, index) => orderLine(21_000 + index * 500, index + 21)),
    { ms: 26_900, stream: 'stderr', text: 'FAILED: a query hung for 17 s' },
  ],
};
