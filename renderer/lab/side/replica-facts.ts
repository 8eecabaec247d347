import { getReplicationStatus } from '../../../shared/verdict/activity.ts';
import { formatReplicationLag } from '../../../shared/verdict/role-phrases.ts';
import type { DatabaseView } from '../../../shared/model/database.ts';
import type { Replica } from '../../../shared/model/replica.ts';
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
 * omitted. Some facts are collapsed at first, because the table of replicas also shows them or few users need them.
 */
export function listReplicaFacts(
  replica: Replica,
  database: DatabaseView,
): { readonly main: readonly Fact[]; readonly collapsed: readonly Fact[] } {
  const findNodeByServerId = (id: string | null): string | undefined =>
    replica.servers.find((server) => server.id === id)?.node ?? undefined;
  const factIfPresent = (name: string, value: string | number | null, extra: Partial<Fact> = {}): readonly Fact[] =>
    value === null || value === '' ? [] : [{ name, value: String(value), ...extra }];
  const votedForNode = findNodeByServerId(replica.vote);
  const productTerms = database.traits.words;
  const leaderLabel = capitaliseFirstLetter(productTerms.leader);
  const leaderText = replica.leader === replica.node ? labWords.leaderReports.itself : replica.leader;
  return {
    main: [
      ...factIfPresent(words.status, replica.status, { plain: true }),
      ...listSyncFacts(replica, database),
      ...(replica.facts ?? []).flatMap(({ label, value }) => factIfPresent(label, value)),
      ...factIfPresent(words.notPromoted, replica.passedOver ?? null, { plain: true }),
      ...factIfPresent(productTerms.id, replica.serverId),
      ...factIfPresent(words.address, replica.address),
      ...factIfPresent(words.vote, replica.vote, votedForNode === undefined ? {} : { dimmedNote: votedForNode }),
      ...factIfPresent(words.log, replica.log),
      ...factIfPresent(words.notCommitted, replica.notCommitted),
      ...factIfPresent(words.connections, replica.connections.join(' ')),
    ],
    collapsed: [
      ...factIfPresent(words.role, replica.role, { plain: true }),
      ...factIfPresent(words.connected, formatYesNo(replica.connected), { plain: true }),
      ...factIfPresent(words.votes, formatYesNo(replica.votes), { plain: true }),
      ...factIfPresent(capitaliseFirstLetter(productTerms.term), replica.term),
      ...factIfPresent(leaderLabel, leaderText, { plain: true }),
      ...factIfPresent(words.clusterId, replica.clusterId),
      ...factIfPresent(words.index, replica.index),
      ...factIfPresent(
        words.electionTimer,
        database.electionTimer === null ? null : words.milliseconds(database.electionTimer),
      ),
      ...factIfPresent(
        words.servers,
        replica.servers.map((server) => `${server.id} ${server.node ?? server.address}`).join(', '),
      ),
      ...factIfPresent(words.source, replica.source),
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
  const connectedText = sync.connected ? syncWords.connected : syncWords.notConnected;
  const connection = sync.connected === null ? labWords.side.unknown : connectedText;
  return [
    { name: syncWords.from, value: sync.from, ...(sync.node === null ? {} : { dimmedNote: sync.node }) },
    { name: syncWords.connection, value: connection, plain: true },
    {
      name: syncWords.behind,
      value: status?.state === 'outOfSync' ? syncWords.outOfSync(status.reason) : lagText,
      plain: true,
    },
    ...(sync.exclude.length === 0 ? [] : [{ name: syncWords.excludedTables, value: sync.exclude.join(', ') }]),
  ];
}
