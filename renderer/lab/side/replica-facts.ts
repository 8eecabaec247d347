import { getReplicationStatus } from '../../../shared/verdict/activity.ts';
import { formatReplicationLag } from '../../../shared/verdict/role-phrases.ts';
import type { DatabaseView, Replica } from '../../../shared/model/database.ts';
import { capitaliseFirstLetter } from '../../lib/format.ts';
import { labWords } from '../words.ts';
import type { Fact } from './facts.svelte';

const words = labWords.replica;
function formatYesNo(value: boolean | null): string | null {
  if (value === null) return null;
  return value ? words.yes : words.no;
}

/**
 * Lists a replica's fields for the side panel, under the names that the product uses. Fields without a value are
 * omitted. The facts in `more` are collapsed at first, because the table of replicas also shows them or few users need
 * them.
 */
export function listReplicaFacts(
  replica: Replica,
  database: DatabaseView,
): { readonly main: readonly Fact[]; readonly more: readonly Fact[] } {
  const findNodeByServerId = (id: string | null): string | undefined =>
    replica.servers.find((server) => server.id === id)?.node ?? undefined;
  // A fact is a name with a value. `plain` marks the value as prose rather than code, and `aside` adds dimmed text.
  const fact = (name: string, value: string | number | null, extra: Partial<Fact> = {}): readonly Fact[] =>
    value === null || value === '' ? [] : [{ name, value: String(value), ...extra }];
  const votedFor = findNodeByServerId(replica.vote);
  const productTerms = database.traits.words;
  const leaderLabel = capitaliseFirstLetter(productTerms.leader);
  return {
    main: [
      ...fact(words.status, replica.status, { plain: true }),
      ...listSyncFacts(replica, database),
      ...(replica.facts ?? []).flatMap(({ label, value }) => fact(label, value)),
      ...fact(words.passedOver, replica.passedOver ?? null, { plain: true }),
      ...fact(productTerms.id, replica.serverId),
      ...fact(words.address, replica.address),
      ...fact(words.vote, replica.vote, votedFor === undefined ? {} : { aside: votedFor }),
      ...fact(words.log, replica.log),
      ...fact(words.notCommitted, replica.notCommitted),
      ...fact(words.connections, replica.connections.join(' ')),
    ],
    more: [
      ...fact(words.role, replica.role, { plain: true }),
      ...fact(words.connected, formatYesNo(replica.connected), { plain: true }),
      ...fact(words.votes, formatYesNo(replica.votes), { plain: true }),
      ...fact(capitaliseFirstLetter(productTerms.term), replica.term),
      ...fact(leaderLabel, replica.leader === replica.node ? labWords.beliefs.itself : replica.leader, { plain: true }),
      ...fact(words.clusterId, replica.clusterId),
      ...fact(words.index, replica.index),
      ...fact(words.electionTimer, database.electionTimer === null ? null : words.ms(database.electionTimer)),
      ...fact(
        words.servers,
        replica.servers.map((server) => `${server.id} ${server.node ?? server.address}`).join(', '),
      ),
      ...fact(words.source, replica.source),
    ],
  };
}

/**
 * Lists what a standby reports about its replication, and its measured lag. If it is out of sync, the reason replaces
 * the lag.
 */
function listSyncFacts(replica: Replica, database: DatabaseView): readonly Fact[] {
  const { sync } = replica;
  if (sync === undefined) return [];
  const syncWords = labWords.sync;
  const status = getReplicationStatus(replica, database);
  const lagText = formatReplicationLag(sync) ?? syncWords.notMeasured;
  const knownConnection = sync.connected ? syncWords.seen : syncWords.notSeen;
  const connection = sync.connected === null ? labWords.side.unknown : knownConnection;
  return [
    { name: syncWords.from, value: sync.from, ...(sync.node === null ? {} : { aside: sync.node }) },
    { name: syncWords.connection, value: connection, plain: true },
    {
      name: syncWords.behind,
      value: status?.state === 'outOfSync' ? syncWords.outOfSync(status.why) : lagText,
      plain: true,
    },
    ...(sync.exclude.length === 0 ? [] : [{ name: syncWords.exclude, value: sync.exclude.join(', ') }]),
  ];
}
