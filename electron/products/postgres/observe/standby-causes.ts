import type { DatabaseView, Replica } from '../../../../shared/model/database.ts';
import { getQuorum } from '../../../../shared/verdict/quorum.ts';
import { actionRemedy, advise, type Advice } from '../../../../shared/verdict/remedy.ts';
import { explainError, adviseUnknownCause, type KnownCause } from '../../../core/recipes/causes.ts';
import { adviseOnListenAddress } from './client-causes.ts';
import type { PostgresServerFacts } from './database-view.ts';
import { noSpaceError, adviseOnNoSpaceError } from './low-disk.ts';
import { formatAllowRole, formatPsqlCommand, adviseShellCommand } from './shell-advice.ts';

/**
 * Returns the advice for a PostgreSQL standby that does not replicate: its last error, and the repair if the cause is
 * recognised. The patterns are messages of PostgreSQL 17. No repair is suggested while there is no primary to follow.
 */
export function adviseOnStandby(
  labName: string,
  replica: Replica,
  database: DatabaseView,
  servers: readonly PostgresServerFacts[],
): Advice {
  const { node, cut: isCut, sync } = replica;
  const findReport = (name: string) => servers.find((one) => one.node.name === name)?.report ?? null;
  const error = findReport(node)?.error ?? null;
  const quotedError = error === null ? {} : { quote: error };
  const { leader: primary } = getQuorum(database);
  if (primary === null) return quotedError;
  if (isCut === true)
    return { ...advise(labName, `Reconnect ${node}`, { do: 'reconnect', nodes: [node] }), ...quotedError };
  // A standby whose replay is paused never reconnects, so suggest resuming the replay. An impaired standby is the
  // exception: it has paused itself because a setting is too low, and would shut down on resuming.
  if (sync?.paused === true && replica.impaired === undefined)
    return {
      ...adviseShellCommand('Its replay is paused', node, formatPsqlCommand('SELECT pg_wal_replay_resume()')),
      ...quotedError,
    };
  const rejoinAdvice = advise(labName, `Let it follow ${primary}`, actionRemedy('rejoin', node));
  const adviseSqlOnPrimary = (introduction: string, statement: string) =>
    adviseShellCommand(introduction, primary, formatPsqlCommand(statement));
  // The causes of a failed login. They are advised on before the `rejoin` action is, because that action has to log in
  // too.
  const loginCauses: readonly KnownCause[] = [
    {
      pattern: /password authentication failed|no password supplied/,
      advice: () =>
        findReport(primary)?.expired.includes('replicator') === true
          ? adviseSqlOnPrimary('The password of replicator has expired', "ALTER ROLE replicator VALID UNTIL 'infinity'")
          : {
              fix: `Put the password that replicator has on ${primary} into /var/lib/postgresql/.pgpass on ${node}. That file only counts with the mode 600.`,
            },
    },
    {
      pattern: /role "replicator" is not permitted to log in/,
      advice: () => adviseSqlOnPrimary('Let the role log in', 'ALTER ROLE replicator LOGIN'),
    },
    {
      pattern: /permission denied to start WAL sender/,
      advice: () => adviseSqlOnPrimary('Let the role replicate', 'ALTER ROLE replicator REPLICATION'),
    },
    {
      pattern: /pg_hba\.conf/,
      advice: () =>
        adviseShellCommand(
          'Allow replication in pg_hba.conf',
          sync?.node ?? primary,
          formatAllowRole('replication', 'replicator'),
        ),
    },
    { pattern: noSpaceError, advice: ({ input: errorText }) => ({ fix: adviseOnNoSpaceError(node, errorText) }) },
  ];
  const isLoginError = loginCauses.some((one) => 'pattern' in one && one.pattern.test(error?.text ?? ''));
  const followsPrimary = sync?.node === primary;
  if (!followsPrimary && !isLoginError) return { ...rejoinAdvice, ...quotedError };
  return explainError(error, [
    ...loginCauses,
    { pattern: /forked off/, advice: () => rejoinAdvice },
    {
      pattern: /has already been removed|can no longer get changes from replication slot/,
      advice: () =>
        advise(labName, `Copy everything from ${primary}`, {
          do: 'action',
          action: 'rejoin',
          node,
          settings: { how: 'copy' },
        }),
    },
    {
      pattern: /replication slot "\w+" does not exist/,
      advice: () => advise(labName, `This creates the slot on ${primary}`, actionRemedy('rejoin', node)),
    },
    {
      // E.g. `at "172.28.31.11", port 5432 failed: …`, or for a host name
      // `at "node-1" (172.28.31.11), port 5432 failed: …`.
      pattern: /(?:at "([\d.]+)"|\(([\d.]+)\)), port (\d+) failed: Connection refused/,
      advice: ([, address, resolvedAddress, port]) => {
        const primaryReport = findReport(primary);
        // The primary has the default port, so the standby's setting is wrong.
        if (primaryReport?.port === 5432 && port !== '5432') return rejoinAdvice;
        if (primaryReport === null) return adviseUnknownCause();
        return adviseOnListenAddress(primary, address ?? resolvedAddress ?? '', primaryReport) ?? adviseUnknownCause();
      },
    },
  ]);
}
