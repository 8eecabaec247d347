import { replicaWith, type Impairment, type Replica, type ReplicaKind } from '../../../../shared/model/database.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import type { WatchedNode } from '../../../core/observers/node-sources.ts';
import { unknownCause } from '../../../core/recipes/causes.ts';
import { roomAdvice, sentenceOf } from './low-disk.ts';
import type { ServerReport } from './report.ts';
import type { LowDisk } from './server-files.ts';
import type { Absence } from './server-source.ts';
import type { Stop } from './stop-reason.ts';
import { streamOf } from './stream.ts';
import { restartLine, typed } from './typed.ts';

/** What is known about the server of one node. */
export interface ServerFacts {
  readonly node: WatchedNode;
  readonly answers: boolean;
  readonly asking: boolean;
  readonly absence: Absence;
  /** The role of a server that does not respond, according to its files. */
  readonly startsAsPrimary?: boolean | null;
  readonly refusal: string | null;
  readonly report: ServerReport | null;
  readonly lastAnswerAt: Millis | null;
  /** Why it is stopped. */
  readonly stop?: Stop | null;
  /** See `ServerSource.hasLostData`. */
  readonly hasLostData?: boolean;
  readonly lowDisk?: LowDisk | null;
  /** See `withStalls`. */
  readonly isStalled?: boolean;
}

export interface AddressBook {
  /** The node with this address or name. Null if no node of the lab has it. */
  readonly nodeAt: (host: string) => string | null;
  /** Address of a node, e.g. `172.28.31.11`. */
  readonly addressOf: (node: string) => string | null;
  /** Whether a cut link keeps the servers of two nodes apart. */
  readonly isCut?: (a: string, b: string) => boolean;
}

/**
 * Combines the reports of all servers. The primary knows how far its standbys are, and the standbys whether they are
 * still connected. If a server does not respond, its replica has the last known values, `answers` is false, and `kind`
 * is the reason.
 */
export function readReplicas(all: readonly ServerFacts[], place: AddressBook): readonly Replica[] {
  return all.map((facts) => replicaOf(facts, all, place));
}

function replicaOf(facts: ServerFacts, all: readonly ServerFacts[], place: AddressBook): Replica {
  const { node, report, asking } = facts;
  const kind = kindOf(facts);
  const isPrimary = facts.startsAsPrimary ?? (report === null ? null : !report.recovery);
  const impaired = kind === 'standby' ? impairmentOf(facts, all) : null;
  const source = report?.primary ?? null;
  const sourceNode = source === null ? null : place.nodeAt(source);
  const address = place.addressOf(node.name);
  return replicaWith({
    node: node.name,
    kind,
    role: isPrimary === null ? null : isPrimary ? 'primary' : 'standby',
    status: statusOf(facts),
    leads: isPrimary,
    votes: report === null ? null : false,
    term: report?.timeline ?? null,
    leader: isPrimary === true ? node.name : sourceNode,
    clusterId: report?.system ?? null,
    ...(node.detached.length > 0 ? { cut: true as const } : {}),
    address: address === null ? null : `${address}:5432`,
    log: report?.position ?? null,
    ...(isPrimary !== false || report === null
      ? {}
      : {
          sync: {
            from: source ?? 'no primary',
            ...(source === null ? { unset: true as const } : {}),
            node: sourceNode,
            connected: report.receiver === 'streaming',
            behind: null,
            exclude: [],
            cascades: true as const,
            ...streamOf(facts, sourceNode, all, place.nodeAt),
            ...(report.paused ? { paused: true as const } : {}),
          },
        }),
    ...(impaired === null ? {} : { impaired }),
    source: 'pg_stat_replication and pg_stat_wal_receiver',
    observedAt: facts.lastAnswerAt,
    answers: node.state === 'running' && (facts.answers || kind === 'none'),
    ...(asking ? { asking: true as const } : {}),
  });
}

/** Why a standby that responds cannot take over. */
function impairmentOf(
  { node, report, isStalled, lowDisk }: ServerFacts,
  all: readonly ServerFacts[],
): Impairment | null {
  const primaries = all.flatMap((one) => (one.answers && one.report?.recovery === false ? [one.report] : []));
  // In a split, the settings of the other side do not count.
  const needed = { ...(primaries.length === 1 ? primaries[0]?.limits : {}) };
  for (const [name, value] of Object.entries(report?.neededLimits ?? {}))
    needed[name] = Math.max(needed[name] ?? 0, value);
  const low = Object.entries(needed).filter(([name, value]) => (report?.limits[name] ?? value) < value);
  if (low.length === 0 && isStalled === true) return stalled(node.name);
  if (low.length === 0) return lowDisk == null ? null : full(node.name, lowDisk);
  const differences = low.map(([name, value]) => `${name} is ${report?.limits[name]}, but ${value} on its primary`);
  return {
    cause: 'blocked',
    message: `The standby on ${node.name} cannot take over, and replays nothing: ${differences.join('; ')}`,
    ...typed('Raise the setting', node.name, restartLine(...low)),
    ...(report?.limitsQuote == null ? {} : { quote: report.limitsQuote }),
  };
}

const full = (node: string, disk: LowDisk): Impairment => ({
  cause: 'cannot-write',
  message: `The standby on ${node} cannot take over: ${sentenceOf(disk)}`,
  fix: roomAdvice(node, disk),
});

const stalled = (node: string): Impairment => ({
  cause: 'behind',
  message: `The standby on ${node} does not confirm new writes`,
  ...unknownCause(`Check the network, the disk and the process \`walreceiver\` of ${node}.`),
});

function kindOf({ node, answers, absence, report }: ServerFacts): ReplicaKind {
  if (node.state === 'paused') return 'frozen';
  if (node.state === 'stopped' || node.state === 'gone') return 'gone';
  if (node.state !== 'running') return 'unknown';
  if (!answers) return absence;
  return report?.recovery === false ? 'active' : 'standby';
}

/** The standby's own word, e.g. `streaming`, or why the server accepts no sessions. */
function statusOf({ refusal, report }: ServerFacts): string | null {
  if (refusal !== null) return refusal;
  if (report === null) return null;
  if (!report.recovery) return 'accepts writes';
  return `${report.receiver ?? 'not receiving'}${report.paused ? ', replay paused' : ''}`;
}
