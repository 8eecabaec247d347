import {
  replicaWith,
  type DatabaseView,
  type Impairment,
  type Outage,
  type Replica,
  type ReplicaKind,
} from '../../../../shared/model/database.ts';
import type { Millis } from '../../../../shared/model/lab.ts';
import type { WatchedNode } from '../../../observe/node-sources.ts';
import { commitsWaitFor, waitsForStandbys, type ServerReport } from './report.ts';
import type { Absence } from './server-source.ts';
import { streamOf } from './stream.ts';

/** What is known about the server of one node. */
export interface ServerFacts {
  readonly node: WatchedNode;
  readonly answers: boolean;
  readonly asking: boolean;
  readonly absence: Absence;
  /** The role of a stopped server, according to its files. */
  readonly startsAsPrimary?: boolean | null;
  readonly refusal: string | null;
  readonly report: ServerReport | null;
  readonly lastAnswerAt: Millis | null;
  /** See `stalls.ts`. */
  readonly isStalled?: boolean;
}

export interface AddressBook {
  /** The node with this address or name. Null if no node of the lab has it. */
  readonly nodeAt: (host: string) => string | null;
  /** Address of a node, e.g. `172.28.31.11`. */
  readonly addressOf: (node: string) => string | null;
}

/**
 * Combines the reports of all servers. The primary knows how far its standbys are, and the standbys whether they are still connected. If a
 * server does not respond, its replica has the last known values, `answers` is false, and `kind` is the reason.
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
function impairmentOf({ node, report, isStalled }: ServerFacts, all: readonly ServerFacts[]): Impairment | null {
  const primaries = all.flatMap((one) => (one.answers && one.report?.recovery === false ? [one.report] : []));
  // In a split, the settings of the other side do not count.
  const needed = { ...(primaries.length === 1 ? primaries[0]?.limits : {}) };
  for (const [name, value] of Object.entries(report?.neededLimits ?? {}))
    needed[name] = Math.max(needed[name] ?? 0, value);
  const low = Object.entries(needed).filter(([name, value]) => (report?.limits[name] ?? value) < value);
  if (low.length === 0) return isStalled === true ? stalled(node.name) : null;
  const differences = low.map(([name, value]) => `${name} is ${report?.limits[name]}, but ${value} on its primary`);
  const settings = low.map(([name, value]) => `-c 'ALTER SYSTEM SET ${name} = ${value}'`);
  const command = `psql ${settings.join(' ')} && systemctl restart postgresql`;
  return {
    cause: 'blocked',
    message: `The standby on ${node.name} cannot take over, and replays nothing: ${differences.join('; ')}`,
    fix: `On ${node.name}: \`${command}\``,
    remedies: [{ do: 'type', node: node.name, command }],
  };
}

const stalled = (node: string): Impairment => ({
  cause: 'behind',
  message: `The standby on ${node} does not confirm new writes`,
  fix: `Check the network, the disk and the process \`walreceiver\` of ${node}.`,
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

/** The standbys that commits cannot do without, or why commits wait already. */
export function readCommits(
  all: readonly ServerFacts[],
  { nodeAt }: AddressBook,
): Pick<DatabaseView, 'commitsNeed' | 'outage'> {
  const primaries = all.filter(
    ({ node, answers, report }) => node.state === 'running' && answers && report?.recovery === false,
  );
  const [primary] = primaries;
  const hung = all.find(({ isStalled, report }) => isStalled === true && report?.recovery === false);
  if (primary === undefined && hung !== undefined)
    return { outage: { why: `${hung.node.name} is the primary, but does not respond` } };
  const report = primary?.report ?? null;
  if (primaries.length !== 1 || report === null || !waitsForStandbys(report)) return {};
  const needed = commitsWaitFor(report.synchronous);
  if (needed === 0) return {};
  const connected = report.standbys.flatMap(({ state, sync, address }) => {
    const node = address === null ? null : nodeAt(address);
    if (state !== 'streaming' || sync === null || sync === 'async' || !isReachable(all, node)) return [];
    return [{ node, sync, held: report.commit === 'remote_apply' ? whyNotApplying(all, node) : null }];
  });
  const confirming = connected.filter(({ held }) => held === null);
  // A `potential` standby only replaces a `sync` one that has lost its connection.
  const blocking = connected.find(({ sync, held }) => held !== null && (sync === 'sync' || confirming.length < needed));
  if (blocking !== undefined)
    return {
      outage: { why: `Commits wait until ${blocking.node} has applied them (remote_apply), but ${blocking.held}` },
    };
  if (confirming.length > needed) return {};
  if (confirming.length === needed) return { commitsNeed: confirming.flatMap(({ node }) => node ?? []) };
  const outage: Outage = {
    why: `Commits wait for ${needed === 1 ? 'a synchronous standby' : `${needed} synchronous standbys`}: ${confirming.length} connected`,
  };
  return { outage };
}

/** Commits that take this many milliseconds count as hanging. */
const longDelay = 5000;

function whyNotApplying(all: readonly ServerFacts[], name: string | null): string | null {
  const report = all.find(({ node }) => node.name === name)?.report;
  if (report?.paused === true) return 'its replay is paused';
  const delay = report?.applyDelay ?? 0;
  return delay >= longDelay ? `its replay is delayed by ${Math.round(delay / 1000)} s` : null;
}

/** The primary notices only after a minute that a standby is gone. The engine knows it at once. */
function isReachable(all: readonly ServerFacts[], name: string | null): boolean {
  const facts = all.find(({ node }) => node.name === name);
  return (
    facts === undefined ||
    (facts.node.state === 'running' && facts.node.detached.length === 0 && facts.isStalled !== true)
  );
}
