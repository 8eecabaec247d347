import { followingOf } from '../../../shared/verdict/activity.ts';
import { behindWords } from '../../../shared/verdict/copy-words.ts';
import type { DatabaseView, Replica } from '../../../shared/model/database.ts';
import { capitalised } from '../../lib/format.ts';
import { labWords } from '../words.ts';
import type { Fact } from './facts.svelte';

const words = labWords.replica;
const yesNo = (value: boolean | null): string | null => (value === null ? null : value ? words.yes : words.no);

/**
 * All known fields of a replica, with the names that the product uses. Unknown fields are left out, so that the known
 * ones are easy to find. `more`: fields that are also in the table of replicas, or that few users need.
 */
export function replicaFacts(
  replica: Replica,
  database: DatabaseView,
): { readonly main: readonly Fact[]; readonly more: readonly Fact[] } {
  const nodeOf = (id: string | null): string | undefined =>
    replica.servers.find((server) => server.id === id)?.node ?? undefined;
  const fact = (name: string, value: string | number | null, more: Partial<Fact> = {}): readonly Fact[] =>
    value === null || value === '' ? [] : [{ name, value: String(value), ...more }];
  const voted = nodeOf(replica.vote);
  const own = database.traits.words;
  const leads = capitalised(own.leader);
  return {
    main: [
      ...fact(words.status, replica.status, { plain: true }),
      ...syncFacts(replica, database),
      ...(replica.facts ?? []).flatMap(({ label, value }) => fact(label, value)),
      ...fact(words.passedOver, replica.passedOver ?? null, { plain: true }),
      ...fact(own.id, replica.serverId),
      ...fact(words.address, replica.address),
      ...fact(words.vote, replica.vote, voted === undefined ? {} : { aside: voted }),
      ...fact(words.log, replica.log),
      ...fact(words.notCommitted, replica.notCommitted),
      ...fact(words.connections, replica.connections.join(' ')),
    ],
    more: [
      ...fact(words.role, replica.role, { plain: true }),
      ...fact(words.connected, yesNo(replica.connected), { plain: true }),
      ...fact(words.votes, yesNo(replica.votes), { plain: true }),
      ...fact(capitalised(own.term), replica.term),
      ...fact(leads, replica.leader === replica.node ? labWords.beliefs.itself : replica.leader, { plain: true }),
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

/** What a backup reports about its replication, and what was measured. Nothing is measured if it is not in sync. */
function syncFacts(replica: Replica, database: DatabaseView): readonly Fact[] {
  const { sync } = replica;
  if (sync === undefined) return [];
  const own = labWords.sync;
  const following = followingOf(replica, database);
  const behind = behindWords(sync) ?? own.notMeasured;
  const connection = sync.connected === null ? labWords.side.unknown : sync.connected ? own.seen : own.notSeen;
  return [
    { name: own.from, value: sync.from, ...(sync.node === null ? {} : { aside: sync.node }) },
    { name: own.connection, value: connection, plain: true },
    { name: own.behind, value: following?.state === 'outOfSync' ? own.outOfSync(following.why) : behind, plain: true },
    ...(sync.exclude.length === 0 ? [] : [{ name: own.exclude, value: sync.exclude.join(', ') }]),
  ];
}
