import type { Warning } from '../../../../shared/model/warning.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import type { HasPersisted } from '../../../core/observers/problem-debouncer.ts';
import { adviseUnknownCause } from '../../../core/recipes/causes.ts';
import { diagnosesIntervalMs } from './diagnoses.ts';
import { listForeignServers } from './foreign-data.ts';
import type { PostgresWarningFacts } from './server-facts.ts';

const adviceBySource: Readonly<Record<string, string>> = {
  pg_stat_archiver:
    'The server keeps its WAL until archive_command succeeds, so its disk fills up. Its log has the error.',
  pg_replication_slots:
    'Let the consumer of the slot catch up, or drop the slot with pg_drop_replication_slot. An invalid slot can only be dropped.',
  pg_file_settings: 'Correct that line. Until then, the server cannot start again.',
  pending_restart: 'Restart the server to apply it, or undo the change.',
  pg_hba_file_rules:
    'Correct that line, and reload. Until then, the old rules apply, and the server cannot start again.',
  pg_ident_file_mappings: 'Correct that line, and reload. Until then, the old mappings apply.',
  pg_locks:
    'Wait until that transaction ends, or end it with pg_terminate_backend or ROLLBACK PREPARED. pg_locks names the table.',
  checksum_failures:
    'Its log names the damaged file. Replace the data from a backup or a replica. pg_stat_reset clears the count.',
  datconnlimit: 'A DROP DATABASE was interrupted. Run it again.',
  datfrozenxid: 'End old transactions, drop unused slots, and run VACUUM. Near 2 billion, the server refuses writes.',
  datcollversion: 'Run REINDEX, and then ALTER DATABASE with REFRESH COLLATION VERSION.',
  pg_stat_subscription_stats: 'Its log has the error of the worker.',
};

/** Passes on the servers' diagnoses. One that several servers have, e.g. about a database, becomes one warning. */
export function buildDiagnosisWarnings(
  { database, servers }: PostgresWarningFacts,
  hasPersisted: HasPersisted,
): readonly Warning[] {
  const foreignNodes = listForeignServers(servers);
  const findSlotUser = (slot: string | null) => servers.find(({ report }) => slot !== null && report?.slot === slot);
  const diagnoses = servers.flatMap(({ node: { name: node }, answers, diagnoses = [] }) =>
    (answers && !foreignNodes.includes(node) ? diagnoses : [])
      // A standby that does not replicate has its own warning.
      .filter(
        ({ slot }) => findSlotUser(slot)?.answers !== true || findSlotUser(slot)?.report?.receiver === 'streaming',
      )
      // It takes a second query to show that a file was not just being edited.
      .filter(({ source }) => hasPersisted(`${node} ${source}`, diagnosesIntervalMs + 1000))
      .map((diagnosis) => ({ ...diagnosis, node })),
  );
  const distinct = new Map(diagnoses.map((diagnosis) => [diagnosis.text, diagnosis]));
  return [...distinct.values()].map(({ source, text, informational, slot, node }): Warning => {
    const nodes = diagnoses.filter((one) => one.text === text).map((one) => one.node);
    const slotUser = findSlotUser(slot)?.node.name;
    const fix = adviceBySource[source];
    return {
      code: 'product/diagnosis',
      message: `${database.short} on ${formatList(nodes)} reports: ${text}.`,
      ...(fix === undefined ? adviseUnknownCause() : { fix }),
      database: database.id,
      ...(nodes.length === 1 && { node }),
      subjects: nodes,
      ...(slotUser !== undefined && { waitsFor: [slotUser] }),
      ...(informational && { informational }),
      // A deploy changes settings before it restarts the server.
      ...(source === 'pending_restart' && { unfinished: true }),
    };
  });
}
