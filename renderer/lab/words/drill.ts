import type { Fault, Outcome, ReadState } from '../../../shared/model/drill.ts';
import { listed } from '../../../shared/text/sentences.ts';
import { clockTime, count } from '../../lib/format.ts';

const sinceFault: Readonly<Record<Fault, (node: string) => string>> = {
  kill: (node) => `since ${node} was killed`,
  pause: (node) => `since ${node} was paused`,
  cut: (node) => `since ${node} was disconnected`,
  process: (node) => `since the server on ${node} was killed`,
};
const reads: Readonly<Record<ReadState['state'], (nodes: readonly string[]) => string>> = {
  current: (nodes) => `current, from ${listed(nodes)}`,
  stale: (nodes) => `stale, from ${listed(nodes)}`,
  silent: (nodes) => `no response from ${listed(nodes)}`,
};
const ended: Readonly<Record<Outcome, string>> = {
  recovered: 'without an acknowledged write',
  uninterrupted: 'the longest time between two acknowledged writes; none failed',
  limit: 'and writes still fail, or the cluster is not stable',
};

/**
 * The texts of the drill card. In a drill, a node is broken while a canary client writes, and the failover is measured.
 */
export const drillWords = {
  drill: {
    close: 'Close the drill',
    cancel: 'Cancel the drill',
    cancelRest: 'Cancel',
    types: (number: number) => `Runs ${count(number, 'command')}`,
    bringBack: (node: string) => `Bring ${node} back`,
    broughtBack: (node: string) => `${node} is back`,
    retry: 'Try again',
    neverBegun: 'the drill ended before the fault, so nothing was broken',
    path: 'Data path',
    pings: (from: string, to: string, answered: number, sent: number, gap?: number) =>
      `${from} → ${to}: ${answered} of ${sent} pings${gap === undefined ? '' : `, none for ${(gap / 1000).toFixed(1)} s`}`,
    pingLane: (from: string, to: string) => `Ping ${from} → ${to}`,
    since: sinceFault,
    ended,
    before: 'writing before the fault',
    stopped: 'after the fault, when the drill was cancelled',
    expected: { leader: 'New leader', write: 'First good write', calm: 'Cluster stable' },
    works: 'What still works',
    leaderByNode: 'Leader according to each node',
    reads: 'Reads',
    writes: 'Writes',
    lost: 'Lost',
    read: reads,
    unread: 'not checked yet',
    failing: (at: number) => `failing since ${clockTime(at)}`,
    acknowledged: (acknowledged: number, attempted: number) => `${acknowledged} of ${attempted} acknowledged`,
    notLooked: 'not checked yet',
    noneLost: 'none',
    someLost: (lost: number) => count(lost, 'acknowledged write'),
    unacknowledged: (number: number) => `${count(number, 'write')} stored without acknowledgement`,
    canary: (database: string, node: string, every: number) => `${database}, from ${node} every ${every} ms`,
    ticks: 'Canary',
    ticksLabel: (acknowledged: number, failed: number) => `${acknowledged} acknowledged, ${failed} failed`,
    none: '–',
    lane: (database: string) => `${database} writes`,
  },
} as const;
