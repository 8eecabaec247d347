import type { DatabaseView, Replica } from '../../../../../shared/model/database.ts';
import type { Warning } from '../../../../../shared/model/warning.ts';
import { leftoverName, leftoversOf } from '../../../../../shared/verdict/leftovers.ts';
import { quorumOf } from '../../../../../shared/verdict/quorum.ts';
import type { Quorum } from '../../../../../shared/model/quorum.ts';
import { advise, type Advice } from '../../../../../shared/verdict/remedy.ts';
import type { Lasts } from '../../../../core/observers/lasting.ts';
import { disagreement, foreignWarnings, impairments, remedies } from '../../../../core/observers/quorum-remedies.ts';
import { unknownCause } from '../../../../core/recipes/causes.ts';
import { appctl } from '../ovsdb/appctl.ts';
import type { OvnDatabase } from '../ovsdb/database-server.ts';

/**
 * Milliseconds that a problem must last. `broken`: after a restart the other servers need a moment to connect again.
 * `leftover`: a node that is removed disappears shortly before its vote. `kicked`: MicroOVN lets a voter that was
 * replaced while it was away join its own database again. `unlisted`: the leader's list is read a moment after a new
 * server has joined.
 */
const delays = { broken: 5000, leftover: 2000, kicked: 30_000, unlisted: 3000 };

export interface DatabaseFacts {
  /** Name of the lab, for commands. */
  readonly lab: string;
  readonly database: DatabaseView;
  /** Where its servers are in a node. */
  readonly server: OvnDatabase;
  /** Whether a node has a vote in any database. */
  readonly isMember?: (node: string) => boolean;
}

/** Warnings about a database that follow from its replicas. */
export function databaseWarnings(facts: DatabaseFacts, lasts: Lasts): readonly Warning[] {
  const { database } = facts;
  const quorum = quorumOf(database);
  const left = leftovers(facts, quorum, lasts);
  return [
    ...noQuorum(database, quorum),
    // Without the leftover the number may be odd.
    ...(left.length > 0 ? left : evenVoters(database, quorum)),
    ...foreignWarnings(facts.lab, database),
    ...impairments(database),
    ...disagreement(database, lasts),
    ...kicked(facts, quorum, lasts),
    ...halfConnected(facts, quorum, lasts),
  ];
}

function leftovers({ database, server }: DatabaseFacts, { leader }: Quorum, lasts: Lasts): readonly Warning[] {
  const { id, short } = database;
  return leftoversOf(database)
    .filter((one) => one.node !== null || lasts(`${id} leftover ${one.id}`, delays.leftover))
    .map((one) => ({
      code: 'replica/leftover',
      message: `${short} still counts the vote of ${leftoverName(one)} (${one.id}), so it can lose fewer nodes.`,
      ...kickAdvice(appctl(server, 'cluster/kick', one.id), leader),
      database: id,
    }));
}

/**
 * Servers that are not in the list of the leader any more, but still run: with their old database, or after they have
 * closed it.
 */
function kicked({ lab, database, isMember }: DatabaseFacts, quorum: Quorum, lasts: Lasts): readonly Warning[] {
  const { id, short, replicas } = database;
  const servers = replicas.find(({ node }) => node === quorum.leader)?.servers ?? [];
  if (servers.length === 0) return [];
  const warning = (node: string, rest: string): Warning => ({
    code: 'replica/kicked',
    message: `${node} was removed from ${short}, but ${rest}.`,
    ...advise(lab, `Replace ${node}`, { do: 'replace-member', node }),
    node,
    database: id,
  });
  const unaware = replicas
    .filter((replica) => replica.answers && replica.votes === true && replica.kind !== 'joining')
    .filter(({ connected, serverId }) => connected === false && serverId !== null)
    .filter(({ serverId }) => !servers.some((server) => server.id === serverId))
    .filter(({ node }) => lasts(`${id} kicked ${node}`, id === 'cluster' ? delays.kicked : delays.unlisted))
    .map(({ node }) => warning(node, 'its server still runs with the old database and keeps asking for votes'));
  const halfGone = replicas
    .filter(({ node, kind, answers, status }) => kind === 'none' && answers && status !== null && isMember?.(node))
    // A removal takes a node out of one database after the other.
    .map(({ node }) => ({ ...warning(node, 'not from the other databases'), unfinished: true as const }));
  return [...unaware, ...halfGone];
}

function halfConnected({ database }: DatabaseFacts, quorum: Quorum, lasts: Lasts): readonly Warning[] {
  const { id, short, replicas } = database;
  const voting = new Set(quorum.voting);
  return replicas
    .filter((replica) => replica.answers && voting.has(replica.node))
    .flatMap((replica) =>
      brokenPeers(replica)
        .filter((peer) => voting.has(peer))
        .filter((peer) => lasts(`${id} ${replica.node} ${peer}`, delays.broken))
        .map((peer) => ({
          code: 'replica/half-connected',
          message: `${replica.node} cannot connect to ${peer} for ${short}, although both respond.`,
          ...unknownCause(),
          node: replica.node,
          peers: [peer],
          database: id,
        })),
    );
}

function kickAdvice(command: string, leader: string | null): Advice {
  if (leader === null) return { fix: `Remove it, on the next leader: \`${command}\`` };
  return { fix: `Remove it, on ${leader}: \`${command}\``, remedies: [{ do: 'type', node: leader, command }] };
}

function noQuorum(database: DatabaseView, quorum: Quorum): readonly Warning[] {
  const { state, answering, voters, needed } = quorum;
  if (state !== 'lost') return [];
  const { id, short } = database;
  const verb = answering === 1 ? 'responds' : 'respond';
  const fix = remedies(database, quorum);
  // The leader counts a new server a moment before that server has joined, or has answered Quorate.
  const isNew = (node: string) =>
    database.replicas.some(
      (one) =>
        one.node === node &&
        (['joining', 'none'].includes(one.kind) || (one.kind === 'unknown' && one.observedAt === null)),
    );
  const isGrowing =
    quorum.leader !== null && quorum.members.every((node) => quorum.voting.includes(node) || isNew(node));
  return [
    {
      code: 'database/no-quorum',
      message: `${short} has no quorum. ${answering} of ${voters} ${verb}, ${needed} are needed. Writes fail; existing network flows keep working.`,
      ...(fix === '' ? {} : { fix }),
      ...(isGrowing ? { unfinished: true } : {}),
      database: id,
    },
  ];
}

function evenVoters({ id, short }: DatabaseView, { state, voters }: Quorum): readonly Warning[] {
  if (state === 'unknown' || voters === 0 || voters % 2 === 1) return [];
  return [
    {
      code: 'database/even-voters',
      message: `${short} has ${voters} voters and can lose ${voters / 2 - 1}, the same as with ${voters - 1}. An even number adds no fault tolerance.`,
      fix: 'Add a node, or remove one.',
      database: id,
    },
  ];
}

/** Nodes to which a replica has a broken connection. */
function brokenPeers({ connections, servers }: Replica): readonly string[] {
  const broken = connections
    .filter((token) => token.startsWith('('))
    .map((token) => token.replace(/[()]/g, '').slice(2));
  return servers.flatMap(({ id, node }) => (broken.includes(id) && node !== null ? [node] : []));
}
