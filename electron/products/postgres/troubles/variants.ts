import type { HealthyVariant } from '../../../core/recipes/troubles/trouble.ts';
import { clientPasswordFile, postgresConfigFolder } from '../commands.ts';
import { alterSystemScript, sqlScript } from './scripts.ts';

const hbaFile = `${postgresConfigFolder}/pg_hba.conf`;
const reloadScript = 'systemctl reload postgresql';

/** The step that waits until the primary streams to this many standbys. */
const awaitStandbys = (count: number, condition = 'true') =>
  ({
    on: 'leader',
    run: `timeout 90 sh -c "until psql -XAtc \\"SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming' AND ${condition}\\" | grep -qx ${count}; do sleep 0.5; done"`,
  }) as const;

/** Returns the variants of a single server, which apply to every recipe with PostgreSQL. */
export const postgresServerVariants = (on: 'leader' | 'all'): readonly HealthyVariant[] => [
  {
    name: 'scram-everywhere',
    title: 'Even the superuser needs a password on the unix socket',
    stage: [
      { on, run: `printf '\\n*:*:*:postgres:variant\\n' >>${clientPasswordFile} && chmod 600 ${clientPasswordFile}` },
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
    stage: [
      { on: 'follower', run: alterSystemScript("primary_conninfo = 'postgresql://replicator@$otherAddress:5432'") },
      awaitStandbys(1),
    ],
  },
  {
    name: 'named-standbys',
    title: 'Commits wait for standbys with other application names',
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
];
