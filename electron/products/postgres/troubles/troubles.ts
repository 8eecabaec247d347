import {
  clientTimeoutExpression,
  fillSmallDiskScript,
  freeSmallDiskScript,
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
import { postgresVariants } from './variants.ts';

/**
 * Returns the shell scripts of a test client that uses `psql`. The scripts get the name of a series as `$drill`, and
 * the number of a write as `$n`.
 * @param loginScript sets libpq's variables for the client's login
 */
export function buildPsqlClientScripts(databaseName: string, loginScript: string): ClientScripts {
  const buildClientScript = (statement: string) =>
    `${loginScript}\nPGCONNECT_TIMEOUT=${clientTimeoutExpression(2)} psql -XAtq -v ON_ERROR_STOP=1 -c "${statement}"`;
  return {
    // Quorate's id of the database, which is not its name in PostgreSQL.
    database: 'postgres',
    // Writes must work again within this many seconds.
    failover: 15,
    prepare: buildClientScript('CREATE TABLE IF NOT EXISTS recipe_test (drill text, n int)'),
    write: buildClientScript("INSERT INTO recipe_test VALUES ('$drill', $n)"),
    // Whether the replica on this node has the write. Only the superuser can read that replica directly.
    has: `psql -XAt ${databaseName} -c "SELECT n FROM recipe_test WHERE drill = '$drill' AND n = $n" | grep .`,
    list: buildClientScript('TABLE recipe_test'),
  };
}

/**
 * Returns a builder of troubles that run one script on the primary (`leader`) or on a standby (`follower`), and expect
 * a warning about that node. The lists below spread its result, and add these fields where needed:
 * - `mend`: the steps of a repair by hand, for a warning that only gives advice in words.
 * - `leavesNoTrace`: the repair restores the lab completely, so the next test case can reuse it.
 * - `challenge`: offers the trouble as an exercise. `report` is the symptom that the learner is told, and `look` is the
 *   first hint, in which `$leader` stands for the primary's name.
 * @param expectedHeadline `no-writes` if clients cannot write, or `followers` if they can, and the lab can lose a
 *   standby but not the primary
 */
const createTroubleBuilder =
  (targetNode: 'leader' | 'follower', expectedHeadline: ExpectedVerdict) =>
  (name: string, title: string, script: string, expectedWarning: ExpectedWarning): Trouble => ({
    name,
    title,
    stage: [{ on: targetNode, run: script }],
    says: { about: targetNode, ...expectedWarning },
    expect: expectedHeadline,
  });

/** Declares a trouble on the primary that blocks writes, and after whose repair the lab can be reused. */
const blockingTroubleOnPrimary = (
  name: string,
  title: string,
  script: string,
  expectedWarning: ExpectedWarning,
): Trouble => ({
  ...createTroubleBuilder('leader', 'no-writes')(name, title, script, expectedWarning),
  leavesNoTrace: true,
});
/** Declares a trouble on a standby, after which clients can still write, and the lab can only lose a standby. */
const troubleOnStandby = createTroubleBuilder('follower', 'followers');

/**
 * An expected warning can demand a `code`, `texts` in its message or advice, and a `quote` from the log. This one
 * demands nothing.
 */
const anyWarning: ExpectedWarning = {};

/** Returns the troubles of the primary that apply to every recipe with PostgreSQL. */
export const postgresPrimaryTroubles = (clientRole: string): readonly Trouble[] => [
  blockingTroubleOnPrimary(
    'primary-killed',
    'The server of the primary was killed',
    asPostgresScript(`pkill -KILL -F ${pidFile}`),
    anyWarning,
  ),
  {
    ...blockingTroubleOnPrimary(
      'role-read-only',
      'The role of clients is read-only',
      sqlScript(`ALTER ROLE ${clientRole} SET default_transaction_read_only = on`),
      {
        code: 'client/refused',
        quote: 'read-only transaction',
      },
    ),
    challenge: {
      level: 'medium',
      report: 'The application can read, but every write fails.',
      look: `Try a write as the application: \`psql -h $leaderAddress -U ${clientRole} ${clientRole}\`. Then see what its role brings along: \`psql -c "\\drds"\``,
    },
  },
  blockingTroubleOnPrimary(
    'password-changed',
    'The password of clients was changed',
    sqlScript(`ALTER ROLE ${clientRole} PASSWORD 'other'`),
    {
      code: 'client/refused',
      quote: 'password authentication failed',
    },
  ),
  blockingTroubleOnPrimary(
    'password-expired',
    'The password of clients has expired',
    sqlScript(`ALTER ROLE ${clientRole} VALID UNTIL '2020-01-01'`),
    {
      texts: ['has expired'],
    },
  ),
  {
    ...blockingTroubleOnPrimary(
      'clients-rejected',
      'pg_hba.conf rejects the clients',
      `sed -i '1i host ${clientRole} ${clientRole} all reject' ${postgresConfigFolder}/pg_hba.conf && systemctl reload postgresql`,
      { code: 'client/refused', quote: 'pg_hba.conf' },
    ),
    challenge: {
      level: 'medium',
      report: 'The application cannot log in, although `psql` works on the primary.',
      look: 'Read the log of $leader, and then the rules for logins in their order: `psql -c "TABLE pg_hba_file_rules"`',
    },
  },
  {
    // This trouble does not use `blockingTroubleOnPrimary`, because the lab cannot be reused: the advice can be to wait
    // for any standby, which does not restore the previous setting.
    ...createTroubleBuilder('leader', 'no-writes')(
      'synchronous-typo',
      'Commits wait for a standby that does not exist',
      alterSystemScript("synchronous_standby_names = 'typo'"),
      {
        code: 'database/commits-wait',
      },
    ),
    challenge: {
      level: 'medium',
      // Never combine this challenge with another trouble.
      alone: true,
      report: 'Reads work, but every write hangs.',
      look: 'Begin a write, and see on $leader what it waits for: `psql -c "SELECT wait_event, query FROM pg_stat_activity"`',
    },
  },
  {
    ...blockingTroubleOnPrimary(
      'config-typo',
      'The configuration of the primary has a typo',
      `systemctl stop postgresql && echo 'wal_level = high' >${postgresConfigFolder}/conf.d/typo.conf && ! systemctl start postgresql@17-main`,
      { texts: ['Correct'], quote: 'wal_level' },
    ),
    mend: [{ on: 'leader', run: `rm ${postgresConfigFolder}/conf.d/typo.conf && systemctl start postgresql` }],
  },
];

/**
 * A script that puts `pg_wal` on a small disk and fills that disk. The existing WAL files may not fit there, so the
 * disk only gets symbolic links to them.
 */
export const fillWalDiskScript = `${whileStopped(
  `mv ${walFolder} ${postgresDataFolder}.wal && mkdir /dev/shm/wal && ln -s ${postgresDataFolder}.wal/* /dev/shm/wal/ && ln -s /dev/shm/wal ${walFolder}`,
)}\n${fillSmallDiskScript}`;

const standbyTroubles: readonly Trouble[] = [
  ...serviceTroubles({
    name: 'standby',
    stopScript: 'systemctl stop postgresql',
    freezeScript: asPostgresScript('pkill -STOP -x postgres'),
  }),
  {
    ...troubleOnStandby('disk-full', 'The disk of a standby is full', fillWalDiskScript, { texts: ['Make room'] }),
    // Unlike the builder's `stage`, this one has a second step, in which the primary sends new WAL to the full disk.
    stage: [
      { on: 'follower', run: fillWalDiskScript },
      { on: 'leader', run: sqlScript('SELECT txid_current()', 'SELECT pg_switch_wal()') },
    ],
    mend: [{ on: 'follower', run: freeSmallDiskScript }],
  },
  {
    ...troubleOnStandby(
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
  troubleOnStandby(
    'successor-read-only',
    'A standby would be read-only as the primary',
    alterSystemScript('default_transaction_read_only = on'),
    {
      code: 'replica/blocked',
      texts: ['default_transaction_read_only'],
    },
  ),
  {
    ...troubleOnStandby(
      'data-owner',
      'The data of a standby belongs to root',
      `systemctl stop postgresql && chown -R root ${postgresDataFolder}`,
      { code: 'replica/stopped', texts: ['has failed'] },
    ),
    mend: [{ on: 'follower', run: `chown -R postgres ${postgresDataFolder} && systemctl start postgresql@17-main` }],
  },
  troubleOnStandby('no-source', 'A standby follows nobody', alterSystemScript("primary_conninfo = ''"), {
    code: 'replica/not-in-sync',
    texts: ['rejoin'],
  }),
  {
    ...troubleOnStandby(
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
    ...troubleOnStandby('replay-paused', 'Replay is paused on a standby', sqlScript('SELECT pg_wal_replay_pause()'), {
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
    name: 'no-wal-senders',
    title: 'The primary allows no WAL senders',
    stage: [{ on: 'leader', run: `${alterSystemScript('max_wal_senders = 0')} && ${restartServerScript}` }],
    says: { about: 'followers', code: 'replica/not-in-sync', texts: ['Raise max_wal_senders'] },
    expect: 'followers',
    mend: [{ on: 'leader', run: `${sqlScript('ALTER SYSTEM RESET max_wal_senders')} && ${restartServerScript}` }],
  },
  {
    name: 'successor-limit',
    title: 'The primary has a higher max_connections than its standbys',
    stage: [{ on: 'leader', run: `${alterSystemScript('max_connections = 200')} && ${restartServerScript}` }],
    says: { about: 'followers', texts: ['max_connections'] },
  },
  {
    ...troubleOnStandby(
      'second-primary',
      'A standby was promoted beside the primary',
      sqlScript('SELECT pg_promote()'),
      {
        code: 'database/split',
      },
    ),
    // Replaces the builder's `followers`: the headline must report a split brain.
    expect: 'split',
    // The repair discards writes.
    loses: true,
  },
];

/** Troubles that leave clients and standbys working for now, and that only PostgreSQL's own views show. */
const diagnosedTroubles: readonly Trouble[] = [
  {
    name: 'archiving-fails',
    title: 'The command that archives the WAL fails',
    stage: [
      { on: 'leader', run: alterSystemScript("archive_command = 'cp %p /missing/%f'") },
      { on: 'leader', run: `${alterSystemScript('archive_mode = on')} && ${restartServerScript}` },
      { on: 'leader', run: sqlScript('SELECT txid_current()', 'SELECT pg_switch_wal()') },
    ],
    says: { about: 'leader', code: 'product/diagnosis', texts: ['pg_stat_archiver'] },
    mend: [{ on: 'leader', run: alterSystemScript("archive_command = '/bin/true'") }],
  },
  {
    name: 'rule-typo',
    title: 'A new rule in pg_hba.conf has a typo, and was never loaded',
    stage: [{ on: 'follower', run: `echo 'host all all samenet scram' >>${postgresConfigFolder}/pg_hba.conf` }],
    says: { about: 'follower', code: 'product/diagnosis', texts: ['invalid authentication method "scram"'] },
    mend: [{ on: 'follower', run: `sed -i '$d' ${postgresConfigFolder}/pg_hba.conf` }],
    leavesNoTrace: true,
  },
];

const buildLoginScript = (clientRole: string) =>
  `export PGHOST=\${addresses// /,} PGUSER=${clientRole} PGDATABASE=${clientRole} PGTARGETSESSIONATTRS=primary PGLOADBALANCEHOSTS=random`;

/**
 * Returns all troubles of the PostgreSQL recipe. Its client gets all addresses, and libpq finds the primary among them.
 * @param clientRole the name of the clients' role, and of their database
 */
export const buildPostgresTroubles = (clientRole: string): RecipeTroubles => ({
  client: buildPsqlClientScripts(clientRole, buildLoginScript(clientRole)),
  variants: postgresVariants,
  troubles: [
    ...nodeTroubles({ leader: 'primary' }),
    ...postgresPrimaryTroubles(clientRole),
    blockingTroubleOnPrimary(
      'listens-locally',
      'The primary only listens on localhost',
      `${alterSystemScript("listen_addresses = 'localhost'")} && ${restartServerScript}`,
      { code: 'client/unreachable', texts: ['listen_addresses'] },
    ),
    ...diagnosedTroubles,
    ...standbyTroubles,
    ...postgresMarginTroubles,
    ...postgresLinkTroubles,
  ],
});
