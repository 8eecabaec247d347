import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { Observed } from '../../../../shared/model/observed.ts';
import { withoutForeign } from '../../../../shared/verdict/foreign.ts';
import type { FoundNode } from '../../../engines/found.ts';
import { detachedAddresses, hostOf, labelledAddresses } from '../../../engines/nodes/addresses.ts';
import type { DaemonSource } from './daemon-source.ts';
import type { Lasts } from '../../../core/observers/lasting.ts';
import type { RaftNode } from './raft-node.ts';
import { replicaOf, type FormerMember } from './replica.ts';
import { textOf, type Row } from './sql-results.ts';

/**
 * Milliseconds after which a server without a row is not just joining or leaving. The rows are read every two seconds.
 */
const withoutRow = 5000;

/** What the daemon of a node reports about its server of the database. */
export type DaemonFacts = Pick<
  DaemonSource,
  'answers' | 'databaseAnswers' | 'lastAnswerAt' | 'address' | 'raft' | 'self' | 'dqlite' | 'metadata'
>;

/** A node of the lab and its daemon. */
export interface Server {
  readonly node: FoundNode;
  /** Whether its API responds. */
  readonly api: Observed;
  /** Null if the node was never running while it was observed. */
  readonly daemon: DaemonFacts | null;
}

export interface DatabaseFacts {
  readonly servers: readonly Server[];
  /** Rows of the table `nodes`; null while unknown. */
  readonly rows: readonly Row[] | null;
  readonly lasts: Lasts;
  readonly about: Omit<DatabaseView, 'replicas'>;
}

/**
 * The node of the lab with this address: the one that reports it as its own, or else the one that was created with it.
 */
export function nodeAt(servers: readonly Server[], address: string): string | null {
  const host = hostOf(address);
  const reported = servers.find(({ daemon }) => daemon?.address === address);
  const found = reported ?? servers.find(({ node }) => [...labelledAddresses(node).values()].includes(host));
  return found?.node.node ?? null;
}

/** Whether this server leads according to its own dqlite, which notices when it loses the majority. */
export function leads({ dqlite, self }: Pick<DaemonFacts, 'dqlite' | 'self'>): boolean {
  return dqlite !== null && self !== null && dqlite.leader === self.address;
}

/**
 * The nodes whose servers follow a leader of another cluster, e.g. after a reinstallation. dqlite has no id of a
 * cluster, and every first server has the id 1. So two leaders are apart if one does not list the other, and the lab's
 * cluster is that with more servers.
 */
export function foreignNodes(servers: readonly Server[]): readonly string[] {
  const running = servers.flatMap(({ node, daemon }) =>
    node.state === 'running' && daemon?.answers === true ? [{ node, daemon }] : [],
  );
  const [own, ...others] = running
    .filter(({ node, daemon }) => leads(daemon) && detachedAddresses(node).length === 0)
    .map(({ daemon }) => daemon)
    .toSorted((a, b) => (b.raft?.length ?? 0) - (a.raft?.length ?? 0));
  if (own === undefined) return [];
  const omits = (one: DaemonFacts, other: DaemonFacts) =>
    one.raft?.every(({ address }) => address !== other.self?.address) === true;
  const apart = others.filter((one) => omits(one, own) || omits(own, one)).map(({ self }) => self?.address);
  // A follower of the lab's cluster can still name the address under which a reinstalled node was its leader.
  return running
    .filter(
      ({ daemon }) =>
        daemon !== own && apart.includes(daemon.dqlite?.leader ?? '') && (leads(daemon) || omits(daemon, own)),
    )
    .map(({ node }) => node.node);
}

/** Servers of the database according to the leader; null if there is none. */
export function leaderServerList(servers: readonly Server[]): readonly RaftNode[] | null {
  const foreign = foreignNodes(servers);
  const leading = servers
    .filter(({ node }) => node.state === 'running' && !foreign.includes(node.node))
    .toSorted((a, b) => detachedAddresses(a.node).length - detachedAddresses(b.node).length)
    .find(({ daemon }) => daemon !== null && leads(daemon));
  return leading?.daemon?.raft ?? null;
}

/** The database as its servers report it, corrected by what the leader and the table of members know better. */
export function databaseView({ servers, rows, lasts, about }: DatabaseFacts): DatabaseView {
  const raft = leaderServerList(servers);
  const isListed = (address: string) => rows?.some((row) => textOf(row, 'address') === address) === true;
  const formerMember = (name: string, own: RaftNode | null, byLeader: RaftNode | null): FormerMember | null => {
    const server = byLeader ?? own;
    if (raft === null || rows === null || server === null || isListed(server.address)) return null;
    if (!lasts(`${name} has no row`, withoutRow)) return null;
    return byLeader === null ? 'removed' : 'leftover';
  };
  const isOf = (row: Row, name: string) =>
    textOf(row, 'name') === name || nodeAt(servers, textOf(row, 'address')) === name;
  const foreign = foreignNodes(servers);
  const view: DatabaseView = {
    ...about,
    replicas: servers.map(({ node, api, daemon }) => {
      const own = daemon?.self ?? null;
      // A server that was demoted while it was down may not know it yet.
      const byLeader = raft?.find(({ address }) => nodeAt(servers, address) === node.node) ?? null;
      const former = foreign.includes(node.node) ? null : formerMember(node.node, own, byLeader);
      return replicaOf({
        node: node.node,
        state: node.state,
        detached: detachedAddresses(node),
        // While the daemon starts, or waits for the upgrade of other members, its database responds and the API does
        // not. The dqlite server of a disconnected node cannot be asked, because the address of the node is gone.
        answers:
          node.state === 'running' &&
          (detachedAddresses(node).length > 0 ? daemon?.answers : daemon?.databaseAnswers) === true,
        asking: api.asking === true,
        lastAnswerAt: daemon?.lastAnswerAt ?? null,
        raft: daemon?.raft ?? null,
        self: foreign.includes(node.node) ? own : (byLeader ?? own),
        dqlite: daemon?.dqlite ?? null,
        metadata: daemon?.metadata ?? null,
        ...(former === null ? {} : { former }),
        pending: rows?.some((row) => row['state'] === 1 && isOf(row, node.node)) === true,
        nodeAt: (address) => nodeAt(servers, address),
      });
    }),
  };
  return withoutForeign(view, foreign);
}
