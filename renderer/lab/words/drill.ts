import type { DrillFault, DrillOutcome, ReadState } from '../../../shared/model/drill.ts';
import { formatList } from '../../../shared/text/sentences.ts';
import { formatTimeOfDay, formatCountWithNoun } from '../../lib/format.ts';

const sinceFault: Readonly<Record<DrillFault, (node: string) => string>> = {
  kill: (node) => `since ${node} was killed`,
  pause: (node) => `since ${node} was paused`,
  cut: (node) => `since ${node} was disconnected`,
  process: (node) => `since the server on ${node} was killed`,
};
const reads: Readonly<Record<ReadState['state'], (nodes: readonly string[]) => string>> = {
  current: (nodes) => `current, from ${formatList(nodes)}`,
  stale: (nodes) => `stale, from ${formatList(nodes)}`,
  silent: (nodes) => `no response from ${formatList(nodes)}`,
};
const ended: Readonly<Record<DrillOutcome, string>> = {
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
    types: (number: number) => `Runs ${formatCountWithNoun(number, 'command')}`,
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
    failing: (at: number) => `failing since ${formatTimeOfDay(at)}`,
    acknowledged: (acknowledged: number, attempted: number) => `${acknowledged} of ${attempted} acknowledged`,
    notLooked: 'not checked yet',
    noneLost: 'none',
    someLost: (lost: number) => formatCountWithNoun(lost, 'acknowledged write'),
    unacknowledged: (number: number) => `${formatCountWithNoun(number, 'write')} stored without acknowledgement`,
    canary: (database: string, node: string, every: number) => `${database}, from ${node} every ${every} ms`,
    ticks: 'Canary',
    ticksLabel: (acknowledged: number, failed: number) => `${acknowledged} acknowledged, ${failed} failed`,
    none: '–',
    lane: (database: string) => `${database} writes`,
  },
} as const;
