import type { DatabaseView } from '../../../shared/model/database.ts';
import { formatShellLine } from '../../../shared/text/shell-line.ts';
import { nodeCommand } from '../../core/recipes/commands.ts';
import { findReplica } from '../../core/recipes/manual-promotion.ts';
import { formatCommandLine } from '../../core/steps/command-line.ts';
import type { NodeCommand } from '../../core/steps/step.ts';
import {
  asPostgres,
  buildPrimaryConninfo,
  postgresBinFolder,
  postgresConfigFolder,
  psqlQueryCommand,
  startPostgresCommand,
  type PostgresServer,
} from './commands.ts';

/** The settings that must be at least as high on a standby as on its primary (PostgreSQL 17 documentation, 26.4.3). */
export const standbyLimits =
  'max_connections max_prepared_transactions max_locks_per_transaction max_wal_senders max_worker_processes';

/** Holds a server's own `postgresql.auto.conf` while `pg_rewind` or `pg_basebackup` replace it with the primary's. */
const keptSettingsFile = '/var/lib/postgresql/postgresql.auto.conf.kept';

/** The name of a standby that does not exist. The commits of a primary wait for it while its writes are held back. */
export const holdingStandbyName = 'quorate_hold';

/** Returns the name of the replication slot that Quorate gives a standby, e.g. `node_4`. */
export const getSlotName = (node: string): string => node.replaceAll('-', '_');

/**
 * Returns a shell filter that points a connection string or URI at a primary, and keeps its other parameters. A host
 * name is replaced by a name. A list from which libpq selects the primary stays, if it has that one.
 */
export const buildRepointFilter = ({ node, host, port }: PostgresServer): string =>
  formatShellLine([
    ...['sed', '-E'],
    [
      `/target_session_attrs/{/,/{/\\b(${node}|${host})\\b/b}}`,
      `s#^(postgres(ql)?://([^@/]*@)?)[a-z][^@/?]*([/?]|$)#\\1${node}:${port}\\4#; t`,
      `s#^(postgres(ql)?://([^@/]*@)?)[^/?]*#\\1${host}:${port}#; t`,
      's/^$/user=replicator/; s/(^| )(hostaddr|port) *= *[^ ]*//g',
      `s/(^| )host *= *.?[a-z][^ ]*/ host=${node} hostaddr=${host}/g`,
      `/hostaddr=/!{s/(^| )host *= *[^ ]*//g; s/$/ host=${host}/}`,
      `s/$/ port=${port}/; s/^ +//`,
    ].join('; '),
  ]);

/**
 * Returns a script that creates `$slot` on the primary of `$conninfo`. Slots are not replicated, so a new one has none.
 */
const createSlotScript = (runAs = '') =>
  `[ -z "$slot" ] || ${runAs}env PGCONNECT_TIMEOUT=10 ${postgresBinFolder}/pg_receivewal -w -d "$conninfo" --create-slot --if-not-exists -S "$slot"`;

/**
 * Builds the command that makes a running standby follow a primary, with its own connection parameters and its slot.
 * @param canConnect false if the standby cannot reach the primary now, so that its slot cannot be created
 */
export function followPrimaryCommand(node: string, primary: PostgresServer, canConnect = true): NodeCommand {
  const script = [
    `conninfo=$(psql -XAtc 'SHOW primary_conninfo' | ${buildRepointFilter(primary)})`,
    `psql -X -v ON_ERROR_STOP=1 -v conninfo="$conninfo" <<<"ALTER SYSTEM SET primary_conninfo = :'conninfo'"`,
    // The slot comes first, because a standby that misses it waits 5 s before it tries again.
    `trap "psql -Xc 'SELECT pg_reload_conf()'" EXIT`,
    ...(canConnect ? [`slot=$(psql -XAtc 'SHOW primary_slot_name')`, createSlotScript('runuser -u postgres -- ')] : []),
  ];
  return nodeCommand(node, 'bash', '-eo', 'pipefail', '-c', script.join('\n'));
}

/**
 * Lists the standbys that must be pointed at a new primary. A cascading standby keeps its source, which passes the new
 * timeline on.
 */
export function listStandbysToRepoint(database: DatabaseView, standbys: readonly string[]): readonly string[] {
  const findSource = (node: string) => findReplica(database, node)?.sync?.node ?? '';
  return standbys.filter(
    (node) => !standbys.includes(findSource(node)) || standbys.includes(findSource(findSource(node))),
  );
}

/**
 * Builds the command that saves what `ALTER SYSTEM` has set on a server. A `primary_conninfo` from an earlier save
 * stays, unless the server has another one.
 */
export const keepSettingsCommand = ({ node, dataFolder }: PostgresServer): NodeCommand =>
  asPostgres(
    node,
    ...['sh', '-c'],
    `umask 077; own=$(grep -s ^primary_conninfo ${keptSettingsFile} | tail -n 1; grep -s . ${formatShellLine([dataFolder])}/postgresql.auto.conf); printf '%s\\n' "$own" >${keptSettingsFile}`,
  );

/**
 * Builds the command that adapts the `postgresql.auto.conf` which a stopped standby has just copied from its primary.
 * - After {@link keepSettingsCommand}, the server gets its own settings back, without a switchover's write block. Only
 *   higher {@link standbyLimits} are taken from the primary. Settings or a login that do not work are given up.
 * - A new server takes all settings, except those that describe the primary itself or its own time as a standby.
 * - A server that has never been a standby gets a replication slot if the primary had one as a standby. A new server
 *   also gets one if the primary's standbys have them.
 */
export function adaptCopiedSettingsCommand({ node, dataFolder }: PostgresServer, primary: PostgresServer): NodeCommand {
  const usualConninfo = buildPrimaryConninfo(primary);
  const script = `cd ${formatShellLine([dataFolder])}
export PGCONNECT_TIMEOUT=10
file=postgresql.auto.conf conninfo= slot= usesSlots="current_setting('primary_slot_name') <> ''"
show() { ${postgresBinFolder}/postgres -D ${postgresConfigFolder} -C $1; }
copied=$(sed -E '/^(primary_|recovery_|cluster_name|listen_addresses|default_transaction_read_only)/d' $file)
if [ -e ${keptSettingsFile} ] && sed '/^default_transaction_read_only/d; /${holdingStandbyName}/d' ${keptSettingsFile} >$file && slot=$(show primary_slot_name); then
  for name in ${standbyLimits}; do
    value=$(sed -n "s/^$name *= *//p" <<<"$copied" | tail -n 1 | tr -cd 0-9)
    [ "\${value:-0}" -le "$(show $name)" ] || echo "$name = $value" >>$file
  done
  conninfo=$(show primary_conninfo)
else
  echo "$copied" >$file
  usesSlots+=' OR EXISTS (SELECT FROM pg_replication_slots WHERE slot_type = $$physical$$ AND active)'
fi
[ -n "$conninfo$slot" ] || slot=$(psql -XAtw '${usualConninfo} dbname=postgres' -c "SELECT '${getSlotName(node)}' WHERE $usesSlots") || echo 'It gets no slot.'
conninfo=$(${buildRepointFilter(primary)} <<<"$conninfo")
case $conninfo in *://*\\?*) login="$conninfo&" ;; *://*) login="$conninfo?" ;; *) login="$conninfo " ;; esac
psql -Xw "\${login}replication=true" -c IDENTIFY_SYSTEM >/dev/null || conninfo='${usualConninfo}'
sed -i '/^primary_conninfo/d' $file
sed "s/['\\\\]/&&/g; s/.*/primary_conninfo = '&'/" <<<"$conninfo" >>$file
[ "$slot" = "$(show primary_slot_name)" ] || echo "primary_slot_name = '$slot'" >>$file
rm -f ${keptSettingsFile}
${createSlotScript()}`;
  return asPostgres(node, 'bash', '-eo', 'pipefail', '-c', script);
}

/**
 * Returns the commands that turn a stopped server into a running standby of `primary`, with the settings that it had.
 * @param replaceData the command that gives it the primary's data, e.g. `pg_rewind`
 */
export const restartAsStandbyCommands = (
  server: PostgresServer,
  primary: PostgresServer,
  replaceData: NodeCommand,
): readonly NodeCommand[] => [
  keepSettingsCommand(server),
  replaceData,
  adaptCopiedSettingsCommand(server, primary),
  startPostgresCommand(server),
];

/**
 * Whether a standby has replayed WAL beyond the start of the newest timeline that it knows, without having any WAL of
 * that timeline. Such a standby was ahead of the promoted one, and can never follow it.
 */
const hasDivergedQuery = `SELECT pg_last_wal_replay_lsn() > substring(pg_read_file('pg_wal/' || history.name) FROM '([0-9A-F]+/[0-9A-F]+)[^/]*$')::pg_lsn
  AND NOT EXISTS (SELECT FROM pg_ls_waldir() WHERE length(name) = 24 AND left(name, 8) = left(history.name, 8))
FROM pg_ls_waldir() AS history WHERE name LIKE '%.history' ORDER BY name DESC LIMIT 1`;

/** Builds a command that runs these commands on a standby only if it has diverged from the newest timeline. */
export const ifDivergedCommand = (node: string, commands: readonly NodeCommand[]): NodeCommand =>
  nodeCommand(
    node,
    ...['sh', '-ec'],
    [
      `diverged=$(${formatCommandLine(psqlQueryCommand(node, hasDivergedQuery))})`,
      '[ "$diverged" = t ] || exit 0',
      ...commands.map((command) => formatCommandLine(command)),
    ].join('\n'),
  );
