import type { HealthyVariant } from '../../../core/recipes/troubles/trouble.ts';
import { clientPasswordFile, postgresConfigFolder, replicatorPasswordFile } from '../commands.ts';
import { alterSystemScript, asPostgresScript, restartServerScript, sqlScript } from './scripts.ts';

const hbaFile = `${postgresConfigFolder}/pg_hba.conf`;
const archiveFolder = '/var/lib/postgresql/archive';
const reloadScript = 'systemctl reload postgresql';

/** The step that waits until the primary streams to this many standbys. */
const awaitStandbys = (count: number, condition = 'true') =>
  ({
    on: 'leader',
    run: `timeout 90 sh -c "until psql -XAtc \\"SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming' AND ${condition}\\" | grep -qx ${count}; do sleep 0.5; done"`,
  }) as const;

/** Returns a script that fails unless a query on the node's server returns true. */
export const checkSqlScript = (condition: string) => `psql -XAtc "SELECT ${condition}" | grep -x t`;

/** Returns the variants of a single server, which apply to every recipe with PostgreSQL. */
export const postgresServerVariants = (on: 'leader' | 'all'): readonly HealthyVariant[] => [
  {
    name: 'scram-everywhere',
    title: 'Even the superuser needs a password on the unix socket',
    check: `${on === 'all' ? '' : '[ "$node" = "$leader" ] || exit 0\n'}grep -E '^local +all +postgres +scram' ${hbaFile}
${checkSqlScript('true')}`,
    stage: [
      { on, run: `printf '\\n*:*:*:postgres:variant\\n' >>${clientPasswordFile} && chmod 600 ${clientPasswordFile}` },
      // A drill's guard queries the server as the user postgres.
      { on, run: asPostgresScript(`umask 077; echo "*:*:*:postgres:variant" >>${replicatorPasswordFile}`) },
      { on: 'leader', run: sqlScript("ALTER ROLE postgres PASSWORD 'variant'") },
      {
        on,
        run: `timeout 30 sh -c "until psql -XAtc 'SELECT rolname FROM pg_authid WHERE rolpassword IS NOT NULL' | grep -qx postgres; do sleep 0.2; done"
sed -i -E 's/^(local .*)peer.*/\\1scram-sha-256/; s/md5$/scram-sha-256/' ${hbaFile} && ${reloadScript}
${sqlScript("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE backend_type = 'client backend' AND pid <> pg_backend_pid()")}`,
      },
    ],
  },
];

/** The healthy variants of the PostgreSQL recipe. */
export const postgresVariants: readonly HealthyVariant[] = [
  ...postgresServerVariants('all'),
  {
    name: 'cascading',
    title: 'A standby follows the other standby, by a URI',
    check: `[ "$node" != "$follower" ] || ${checkSqlScript("current_setting('primary_conninfo') LIKE 'postgresql://%'")}`,
    stage: [
      { on: 'follower', run: alterSystemScript("primary_conninfo = 'postgresql://replicator@$otherAddress:5432'") },
      awaitStandbys(1),
    ],
  },
  {
    name: 'named-standbys',
    title: 'Commits wait for standbys with other application names',
    check: `case $node in
  "$leader") ${checkSqlScript("current_setting('synchronous_standby_names') = 'ANY 1 (east, west)'")} ;;
  "$follower") ${checkSqlScript("current_setting('primary_conninfo') LIKE '%application_name=east%'")} ;;
  "$other") ${checkSqlScript("current_setting('primary_conninfo') LIKE '%application_name=west%'")} ;;
esac`,
    stage: [
      ...(
        [
          ['follower', 'east'],
          ['other', 'west'],
        ] as const
      ).map(([on, name]) => ({
        on,
        run: alterSystemScript(
          `primary_conninfo = 'hostaddr=$leaderAddress host=$leader user=replicator application_name=${name}'`,
        ),
      })),
      { on: 'leader', run: alterSystemScript("synchronous_standby_names = 'ANY 1 (east, west)'") },
      awaitStandbys(2, "sync_state = 'quorum'"),
    ],
  },
  {
    name: 'slots-and-archive',
    title: 'Standbys use replication slots, the write-ahead log is archived, and the log is written as JSON',
    check: `${checkSqlScript("current_setting('archive_mode') = 'on' AND current_setting('log_destination') = 'jsonlog'")}
${checkSqlScript("NOT pg_is_in_recovery() OR (SELECT slot_name FROM pg_stat_wal_receiver) = '${node/-/_}'")}
${checkSqlScript('NOT EXISTS (SELECT FROM pg_replication_slots WHERE NOT active)')}`,
    stage: [
      {
        on: 'all',
        run: `printf '%s\\n' 'archive_mode = on' "archive_command = 'mkdir -p ${archiveFolder} && cp %p ${archiveFolder}/%f'" 'logging_collector = on' "log_destination = 'jsonlog'" >${postgresConfigFolder}/conf.d/own.conf
${restartServerScript}`,
      },
      {
        on: 'leader',
        run: `for name in $follower $other; do ${sqlScript("SELECT pg_create_physical_replication_slot('${name/-/_}')")}; done`,
      },
      { on: 'followers', run: alterSystemScript("primary_slot_name = '${node/-/_}'") },
      awaitStandbys(2, 'pid IN (SELECT active_pid FROM pg_replication_slots)'),
    ],
  },
  {
    name: 'own-settings',
    title: 'Each server has a value of its own from ALTER SYSTEM',
    check: `case $node in "$leader" | "$follower" | "$other") ${checkSqlScript("current_setting('work_mem') = '1${node#node-}MB'")} ;; esac`,
    stage: [{ on: 'all', run: alterSystemScript("work_mem = '1${node#node-}MB'") }],
  },
];
