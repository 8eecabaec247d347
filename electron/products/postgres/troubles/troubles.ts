import {
  clientTimeoutExpression,
  fillSmallDisk,
  freeSmallDisk,
  nodeTroubles,
  serviceTroubles,
} from '../../../core/recipes/troubles/common.ts';
import type {
  ClientScripts,
  ExpectedVerdict,
  RecipeTroubles,
  ExpectedWarning,
  Trouble,
} from '../../../core/recipes/troubles/trouble.ts';
import { postgresDataFolder, pidFile, postgresConfigFolder, walFolder } from '../commands.ts';
import { postgresLinkTroubles } from './links.ts';
import { postgresMarginTroubles } from './margins.ts';
import { asPostgresScript, restartServerScript, alterSystemScript, sqlScript, whileStopped } from './scripts.ts';

/**
 * Returns the shell scripts of a test client that uses `psql`. The scripts get the name of a series as `$drill`, and
 * the number of a write as `$n`. The script `has` reads the replica on its own node, which only the superuser can do.
 * In the result, `database` is Quorate's id of the database, and `failover` is the number of seconds within which
 * writes must work again.
 * @param database the name of the PostgreSQL database that `has` reads
 * @param connect a script that sets libpq's variables for the client's login
 */
export function psqlClient(database: string, connect: string): ClientScripts {
  const buildClientScript = (statement: string) =>
    `${connect}\nPGCONNECT_TIMEOUT=${clientTimeoutExpression(2)} psql -XAtq -v ON_ERROR_STOP=1 -c "${statement}"`;
  return {
    database: 'postgres',
    failover: 15,
    prepare: buildClientScript('CREATE TABLE IF NOT EXISTS recipe_test (drill text, n int)'),
    write: buildClientScript("INSERT INTO recipe_test VALUES ('$drill', $n)"),
    has: `psql -XAt ${database} -c "SELECT n FROM recipe_test WHERE drill = '$drill' AND n = $n" | grep .`,
    list: buildClientScript('TABLE recipe_test'),
  };
}

/**
 * Returns a builder of troubles that run one script on the primary or on a standby, and expect a warning about that
 * node. In a trouble:
 * - `stage` causes the fault, and `mend` repairs it by hand;
 * - `says` is the warning that Quorate must show: its `code`, `texts` in its message or advice, and a `quote` from the
 *   log. With none of these, any warning about the node is enough;
 * - `expect` says whether clients can still write, and which nodes the lab can lose;
 * - `loses` means that the repair discards writes, and `leavesNoTrace` that the next test can reuse the repaired lab;
 * - `challenge` offers the trouble as an exercise, with a `report` of the symptom and a hint where to `look`. With
 *   `alone`, it is never combined with another trouble.
 */
const troubleOn =
  (targetNode: 'leader' | 'follower', expect: ExpectedVerdict) =>
  (name: string, title: string, script: string, says: ExpectedWarning): Trouble => ({
    name,
    title,
    stage: [{ on: targetNode, run: script }],
    says: { about: targetNode, ...says },
    expect,
  });

/** Declares a trouble on the primary that blocks writes, and whose advice fully reverts it. */
const onPrimary = (...args: Parameters<typeof onStandby>): Trouble => ({
  ...troubleOn('leader', 'no-writes')(...args),
  leavesNoTrace: true,
});
/** Declares a trouble on a standby, after which clients can still write, and the lab can only lose a standby. */
const onStandby = troubleOn('follower', 'followers');

/**
 * Returns the troubles of the primary that apply to every recipe with PostgreSQL.
 * @param role the name of the clients' role
 */
export const postgresPrimaryTroubles = (role: string): readonly Trouble[] => [
  onPrimary(
    'primary-killed',
    'The server of the primary was killed',
    asPostgresScript(`pkill -KILL -F ${pidFile}`),
    {},
  ),
  {
    ...onPrimary(
      'role-read-only',
      'The role of clients is read-only',
      sqlScript(`ALTER ROLE ${role} SET default_transaction_read_only = on`),
      {
        code: 'client/refused',
        quote: 'read-only transaction',
      },
    ),
    challenge: {
      level: 'medium',
      report: 'The application can read, but every write fails.',
      look: `Try a write as the application: \`psql -h $leaderAddress -U ${role} ${role}\`. Then see what its role brings along: \`psql -c "\\drds"\``,
    },
  },
  onPrimary(
    'password-changed',
    'The password of clients was changed',
    sqlScript(`ALTER ROLE ${role} PASSWORD 'other'`),
    {
      code: 'client/refused',
      quote: 'password authentication failed',
    },
  ),
  onPrimary(
    'password-expired',
    'The password of clients has expired',
    sqlScript(`ALTER ROLE ${role} VALID UNTIL '2020-01-01'`),
    {
      texts: ['has expired'],
    },
  ),
  {
    ...onPrimary(
      'clients-rejected',
      'pg_hba.conf rejects the clients',
      `sed -i '1i host ${role} ${role} all reject' ${postgresConfigFolder}/pg_hba.conf && systemctl reload postgresql`,
      { code: 'client/refused', quote: 'pg_hba.conf' },
    ),
    challenge: {
      level: 'medium',
      report: 'The application cannot log in, although `psql` works on the primary.',
      look: 'Read the log of $leader, and then the rules for logins in their order: `psql -c "TABLE pg_hba_file_rules"`',
    },
  },
  {
    // This trouble does not use `onPrimary`: its advice can be to wait for any standby, which does not restore the
    // previous state.
    ...troubleOn('leader', 'no-writes')(
      'synchronous-typo',
      'Commits wait for a standby that does not exist',
      alterSystemScript("synchronous_standby_names = 'typo'"),
      {
        code: 'database/commits-wait',
      },
    ),
    challenge: {
      level: 'medium',
      alone: true,
      report: 'Reads work, but every write hangs.',
      look: 'Begin a write, and see on $leader what it waits for: `psql -c "SELECT wait_event, query FROM pg_stat_activity"`',
    },
  },
  {
    ...onPrimary(
      'config-typo',
      'The configuration of the primary has a typo',
      `systemctl stop postgresql && echo 'wal_level = high' >${postgresConfigFolder}/conf.d/typo.conf && ! systemctl start postgresql`,
      { texts: ['Correct'], quote: 'wal_level' },
    ),
    mend: [{ on: 'leader', run: `rm ${postgresConfigFolder}/conf.d/typo.conf && systemctl start postgresql` }],
  },
];

/**
 * A script that puts `pg_wal` on a small disk and fills that disk. The existing WAL files may not fit there, so they
 * are only linked, and only new ones are written to it.
 */
export const fillLogDisk = `${whileStopped(
  `mv ${walFolder} ${postgresDataFolder}.wal && mkdir /dev/shm/wal && ln -s ${postgresDataFolder}.wal/* /dev/shm/wal/ && ln -s /dev/shm/wal ${walFolder}`,
)}\n${fillSmallDisk}`;

const standbyTroubles: readonly Trouble[] = [
  ...serviceTroubles({
    name: 'standby',
    stop: 'systemctl stop postgresql',
    freeze: asPostgresScript('pkill -STOP -x postgres'),
  }),
  {
    ...onStandby('disk-full', 'The disk of a standby is full', fillLogDisk, { texts: ['Make room'] }),
    stage: [
      { on: 'follower', run: fillLogDisk },
      { on: 'leader', run: sqlScript('SELECT txid_current()', 'SELECT pg_switch_wal()') },
    ],
    mend: [{ on: 'follower', run: freeSmallDisk }],
  },
  {
    ...onStandby(
      'receiver-hangs',
      'The receiver of a standby hangs',
      asPostgresScript('pkill -STOP -f "walreceive[r]"'),
      {
        code: 'replica/behind',
      },
    ),
    mend: [{ on: 'follower', run: asPostgresScript('pkill -CONT -f "walreceive[r]"') }],
    leavesNoTrace: true,
  },
  onStandby(
    'successor-read-only',
    'A standby would be read-only as the primary',
    alterSystemScript('default_transaction_read_only = on'),
    {
      code: 'replica/blocked',
      texts: ['default_transaction_read_only'],
    },
  ),
  onStandby('no-source', 'A standby follows nobody', alterSystemScript("primary_conninfo = ''"), {
    code: 'replica/not-in-sync',
    texts: ['rejoin'],
  }),
  {
    ...onStandby(
      'slot-missing',
      'A standby asks for a slot that does not exist',
      alterSystemScript("primary_slot_name = 'missing'"),
      {
        quote: 'replication slot "missing" does not exist',
      },
    ),
    challenge: {
      level: 'medium',
      report: 'Writes work, but reports that are read from a standby show old data.',
      look: 'See who is missing in `pg_stat_replication` on $leader, and read the log of that node.',
    },
  },
  {
    ...onStandby('replay-paused', 'Replay is paused on a standby', sqlScript('SELECT pg_wal_replay_pause()'), {
      texts: ['pg_wal_replay_resume'],
    }),
    challenge: {
      level: 'easy',
      report: 'All standbys are connected, but one of them shows old data.',
      look: 'Write something, and compare `flush_lsn` with `replay_lsn` in `pg_stat_replication` on $leader.',
    },
    leavesNoTrace: true,
  },
  {
    name: 'replication-refused',
    title: 'The role for replication may not log in',
    stage: [
      {
        on: 'leader',
        run: sqlScript('ALTER ROLE replicator NOLOGIN', 'SELECT pg_terminate_backend(pid) FROM pg_stat_replication'),
      },
    ],
    says: { about: 'followers', code: 'replica/not-in-sync', quote: 'is not permitted to log in' },
    challenge: {
      level: 'medium',
      report: 'Writes work, but no standby gets them.',
      look: 'Read the log of a standby, and then `psql -c "\\du"` on $leader.',
    },
    expect: 'followers',
    leavesNoTrace: true,
  },
  {
    name: 'successor-limit',
    title: 'The primary has a higher max_connections than its standbys',
    stage: [{ on: 'leader', run: `${alterSystemScript('max_connections = 200')} && ${restartServerScript}` }],
    says: { about: 'followers', texts: ['max_connections'] },
  },
  {
    ...onStandby('second-primary', 'A standby was promoted beside the primary', sqlScript('SELECT pg_promote()'), {
      code: 'database/split',
    }),
    expect: 'split',
    loses: true,
  },
];

/**
 * Returns all troubles of the PostgreSQL recipe: the faults that `quorate recipe test` injects, each with the warning
 * that Quorate must show. The client gets all addresses, and libpq finds the primary among them.
 * @param role the name of the clients' role and database
 */
export const buildPostgresTroubles = (role: string): RecipeTroubles => ({
  client: psqlClient(
    role,
    `export PGHOST=\${addresses// /,} PGUSER=${role} PGDATABASE=${role} PGTARGETSESSIONATTRS=primary PGLOADBALANCEHOSTS=random`,
  ),
  troubles: [
    ...nodeTroubles({ leader: 'primary' }),
    ...postgresPrimaryTroubles(role),
    {
      ...onPrimary(
        'listens-locally',
        'The primary only listens on localhost',
        `${alterSystemScript("listen_addresses = 'localhost'")} && ${restartServerScript}`,
        {
          code: 'client/unreachable',
          texts: ['listen_addresses'],
        },
      ),
    },
    ...standbyTroubles,
    ...postgresMarginTroubles,
    ...postgresLinkTroubles,
  ],
});
