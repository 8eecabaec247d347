import type { DrillFault, DrillOutcome, ReadState } from '../../../shared/model/drill.ts';
import { formatList } from '../../../shared/text/sentences.ts';
import { formatTimeOfDay, formatCountWithNoun } from '../../lib/format.ts';

const sinceFaultNotes: Readonly<Record<DrillFault, (node: string) => string>> = {
  kill: (node) => `since ${node} was killed`,
  pause: (node) => `since ${node} was paused`,
  cut: (node) => `since ${node} was disconnected`,
  process: (node) => `since the server on ${node} was killed`,
};
const readStateTexts: Readonly<Record<ReadState['state'], (nodes: readonly string[]) => string>> = {
  current: (nodes) => `current, from ${formatList(nodes)}`,
  stale: (nodes) => `stale, from ${formatList(nodes)}`,
  silent: (nodes) => `no response from ${formatList(nodes)}`,
};
/** The note beside the measured time, which completes it to a phrase such as `1.2 s without an acknowledged write`. */
const outcomeNotes: Readonly<Record<DrillOutcome, string>> = {
  recovered: 'without an acknowledged write',
  uninterrupted: 'the longest time between two acknowledged writes; none failed',
  limit: 'and writes still fail, or the cluster is not stable',
};

/**
 * The texts of the drill panel. In a drill, a node is broken while a canary client writes, and the failover is
 * measured.
 */
export const drillWords = {
  drill: {
    close: 'Close the drill',
    cancel: 'Cancel the drill',
    cancelAfterResult: 'Cancel',
    runsCommands: (count: number) => `Runs ${formatCountWithNoun(count, 'command')}`,
    bringBack: (node: string) => `Bring ${node} back`,
    broughtBack: (node: string) => `${node} is back`,
    retry: 'Try again',
    endedBeforeFault: 'the drill ended before the fault, so nothing was broken',
    dataPath: 'Data path',
    pings: (from: string, to: string, answered: number, sent: number, longestGapMs?: number) =>
      `${from} → ${to}: ${answered} of ${sent} pings${longestGapMs === undefined ? '' : `, none for ${(longestGapMs / 1000).toFixed(1)} s`}`,
    pingLane: (from: string, to: string) => `Ping ${from} → ${to}`,
    sinceFault: sinceFaultNotes,
    outcomeNotes,
    unsettled: (reason: string) => `and writes work. ${reason}`,
    writingBeforeFault: 'writing before the fault',
    cancelledAfterFault: 'after the fault, when the drill was cancelled',
    expectedEventTitles: { leader: 'New leader', write: 'First good write', calm: 'Cluster stable' },
    whatWorksTitle: 'What still works',
    leaderByNode: 'Leader according to each node',
    readsLabel: 'Reads',
    writesLabel: 'Writes',
    lostLabel: 'Lost',
    readStates: readStateTexts,
    readsNotChecked: 'not checked yet',
    failingSince: (at: number) => `failing since ${formatTimeOfDay(at)}`,
    acknowledged: (acknowledged: number, attempted: number) => `${acknowledged} of ${attempted} acknowledged`,
    lossesNotChecked: 'not checked yet',
    noneLost: 'none',
    someLost: (lost: number) => formatCountWithNoun(lost, 'acknowledged write'),
    storedUnacknowledged: (count: number) => `${formatCountWithNoun(count, 'write')} stored without acknowledgement`,
    canaryNote: (database: string, node: string, intervalMs: number) =>
      `${database}, from ${node} every ${intervalMs} ms`,
    timersTitle: 'Timers',
    canaryTitle: 'Canary',
    canarySummary: (acknowledged: number, failed: number) => `${acknowledged} acknowledged, ${failed} failed`,
    noTime: '–',
    writeLaneTitle: (database: string) => `${database} writes`,
  },
} as const;
