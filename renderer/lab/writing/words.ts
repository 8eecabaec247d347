import type { WritingWait } from '../../../shared/model/writing.ts';
import { formatOutageDuration } from '../../../shared/text/duration.ts';
import { formatNodeList } from '../../../shared/text/link-summary.ts';
import { formatCountWithNoun } from '../../lib/format.ts';

/**
 * The texts of Keep writing, the client that writes continuously and counts failed and lost writes. Durations are in
 * milliseconds.
 */
export const writingWords = {
  name: 'Keep writing',
  tip: 'Runs a client that writes until you switch it off, and then removes its rows',
  start: 'Keep writing',
  stop: 'Stop writing',
  searchKeywords: 'keep writing client canary load lost writes measure',
  counts: {
    acknowledged: { label: 'acknowledged', tip: 'A server confirmed that they are committed' },
    atRisk: { label: 'at risk', tip: 'Acknowledged, but only one side or one copy has them' },
    failed: { label: 'failed', tip: 'Refused, or without an answer' },
    lost: { label: 'lost', tip: 'Acknowledged, then missing on every server that accepts writes' },
  },
  risks: {
    noneLost: 'No acknowledged write is lost.',
    lost: (writes: number) =>
      `${formatCountWithNoun(writes, 'acknowledged write was', 'acknowledged writes were')} lost since Keep writing began.`,
    lostBefore: (writes: number) =>
      `${formatCountWithNoun(writes, 'write was', 'writes were')} lost before this incident.`,
    onlyOnNodes: (writes: number, nodes: readonly string[]) =>
      `${formatCountWithNoun(writes, 'acknowledged write is', 'acknowledged writes are')} only on ${nodes.length === 0 ? 'one node' : formatNodeList(nodes)}.`,
  },
  unknownCount: 'unknown',
  unknownCountTip: 'Unknown: the rows have not been checked in the last seconds',
  starting: 'Connecting',
  stopping: 'Removing rows',
  waiting: 'Waiting',
  waitReasons: {
    trial: 'Waiting for the test',
    snapshot: 'Waiting for the snapshot',
    change: 'Waiting for the change',
    interruption: 'Waiting for the lab',
    copies: 'Too many writes at risk',
  } satisfies Record<WritingWait, string>,
  ongoingOutage: (ms: number) => `Failing for ${formatOutageDuration(ms, true)}`,
  ongoingOutageOnOneSide: (ms: number) => `One side fails, ${formatOutageDuration(ms, true)}`,
  lastOutage: (ms: number) => `Last outage ${formatOutageDuration(ms)}`,
  lastOutageWithGaps: (ms: number) => `Last outage ≤\u00A0${formatOutageDuration(ms)}`,
  lastOutageWithGapsTip: (duration: string) => `The latest period without an acknowledged write: ${duration}`,
  lastOutageTip: 'The latest period without an acknowledged write. In a partition, it is measured on the largest side',
  cleanupFailed: 'Not ended cleanly',
  unpartitionedLane: 'Writes',
  firstSideLane: 'Writes (shaded: side A)',
  /** In a partition, each side has its own lane. Lane 0 is side A, lane 1 is side B, and so on. */
  sideLane: (laneIndex: number) => `Writes, side ${String.fromCharCode(65 + laneIndex)}`,
  laneTip: 'Line: acknowledged. Triangle: at risk. Cross: failed. Square: lost',
} as const;
