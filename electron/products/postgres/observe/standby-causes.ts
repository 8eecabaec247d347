import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { Replica } from '../../../../shared/model/replica.ts';
import { getQuorum } from '../../../../shared/verdict/quorum.ts';
import { actionRemedy, advise, type Advice } from '../../../../shared/verdict/remedy.ts';
import { explainError, adviseUnknownCause, type KnownCause } from '../../../core/recipes/causes.ts';
import { adviseOnListenAddress } from './client-causes.ts';
import type { PostgresServerFacts } from './server-facts.ts';
import { noSpaceError, adviseOnNoSpaceError } from './low-disk.ts';
import type { ServerReport } from './report.ts';
import { formatAllowRole, formatPsqlCommand, adviseShellCommand } from './shell-advice.ts';
import { listForeignServers } from './foreign-data.ts';
import { findServerWork } from './server-work.ts';
import type { Warning } from '../../../../shared/model/warning.ts';

/**
 * Returns the advice for a PostgreSQL standby that does not replicate: its last error, and the repair if the cause is
 * recognised. The first case that applies decides:
 * 1. There is no primary to follow, it has another database, or the standby's source is being restored. No repair is
 *    suggested then.
 * 2. The standby's node is disconnected.
 * 3. Its replay is paused.
 * 4. It replicates from another node than the primary, or from none. The action `rejoin` repairs that.
 * 5. Its error matches a known cause. The patterns are messages of PostgreSQL 17.
 */
export function adviseOnStandby(
  labName: string,
  replica: Replica,
  database: DatabaseView,
  servers: readonly PostgresServerFacts[],
): Advice & Pick<Warning, 'followsFrom'> {
  const { node, cut: isCut, sync } = replica;
  const findReport = (name: string) => servers.find((one) => one.node.name === name)?.report ?? null;
  const error = findReport(node)?.error ?? null;
  const quotedError = error === null ? {} : { quote: error };
  const { leader: primary } = getQuorum(database);
  if (primary === null) return quotedError;
  // A rejoin would replace the lab's data with that of a foreign primary, or take a cascading standby from its source.
  if (listForeignServers(servers).includes(primary))
    return { ...quotedError, followsFrom: { code: 'replica/foreign', node: primary } };
  const source = servers.find((one) => one.node.name === sync?.node);
  if (source !== undefined && findServerWork(source) !== null)
    return { ...quotedError, followsFrom: { code: 'replica/restoring', node: source.node.name } };
  if (isCut === true)
    return { ...advise(labName, `Reconnect ${node}`, { do: 'reconnect', nodes: [node] }), ...quotedError };
  // A standby whose replay is paused never reconnects, so suggest resuming the replay. An impaired standby is the
  // exception: it has paused itself because a setting is too low, and would shut down on resuming.
  if (sync?.paused === true && replica.impaired === undefined)
    return {
      ...adviseShellCommand('Its replay is paused', node, formatPsqlCommand('SELECT pg_wal_replay_resume()')),
      ...quotedError,
    };
  const standby: StandbyFacts = {
    labName,
    node,
    source: sync?.node ?? primary,
    primary,
    primaryReport: findReport(primary),
  };
  const causesBlockingRejoin = listCausesBlockingRejoin(standby);
  const wouldRejoinFail = causesBlockingRejoin.some((one) => 'pattern' in one && one.pattern.test(error?.text ?? ''));
  const followsPrimary = sync?.node === primary;
  if (!followsPrimary && !wouldRejoinFail) return { ...adviseRejoin(standby), ...quotedError };
  return explainError(error, [...causesBlockingRejoin, ...listReplicationCauses(standby)]);
}

interface StandbyFacts {
  readonly labName: string;
  /** The standby's node. */
  readonly node: string;
  /** The node that the standby connects to, or the primary if that is unknown. */
  readonly source: string;
  readonly primary: string;
  /** The last status of the primary, or null if it has reported none. */
  readonly primaryReport: ServerReport | null;
}

const adviseRejoin = ({ labName, node, primary }: StandbyFacts): Advice =>
  advise(labName, `Let it follow ${primary}`, actionRemedy('rejoin', node));

/**
 * Lists the causes that must be repaired before `rejoin` can help: a failed login of the role `replicator`, which that
 * action needs too, and a full disk.
 */
function listCausesBlockingRejoin({ node, source, primary, primaryReport }: StandbyFacts): readonly KnownCause[] {
  const adviseSqlOnPrimary = (introduction: string, statement: string) =>
    adviseShellCommand(introduction, primary, formatPsqlCommand(statement));
  return [
    {
      pattern: /password authentication failed|no password supplied/,
      advice: () =>
        primaryReport?.expired.includes('replicator') === true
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
        adviseShellCommand('Allow replication in pg_hba.conf', source, formatAllowRole('replication', 'replicator')),
    },
    { pattern: noSpaceError, advice: ({ input: errorText }) => ({ fix: adviseOnNoSpaceError(node, errorText) }) },
  ];
}

/**
 * Lists the other causes: the standby's timeline has diverged, the WAL that it needs is gone, its replication slot is
 * missing, no WAL sender is free, or its connection is refused.
 */
function listReplicationCauses(standby: StandbyFacts): readonly KnownCause[] {
  const { labName, node, primary } = standby;
  return [
    { pattern: /forked off/, advice: () => adviseRejoin(standby) },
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
      pattern: /exceeds "?max_wal_senders/,
      advice: () => ({
        fix: `Each standby and each backup needs a WAL sender. Raise max_wal_senders on ${standby.source} and restart it. The standbys need at least the same value.`,
      }),
    },
    {
      // E.g. `at "172.28.31.11", port 5432 failed: …`, or for a host name
      // `at "node-1" (172.28.31.11), port 5432 failed: …`.
      pattern: /(?:at "([\d.]+)"|\(([\d.]+)\)), port (\d+) failed: Connection refused/,
      advice: ([, address, resolvedAddress, port]) =>
        adviseOnRefusedConnection(standby, address ?? resolvedAddress ?? '', port),
    },
  ];
}

/**
 * Advises on a refused connection to the primary. If the standby has tried another port than the primary's, `rejoin`
 * corrects the standby. Otherwise the primary may listen on the wrong address.
 */
function adviseOnRefusedConnection(standby: StandbyFacts, triedAddress: string, triedPort: string | undefined): Advice {
  const { primary, primaryReport } = standby;
  if (primaryReport === null) return adviseUnknownCause();
  if (primaryReport.port !== Number(triedPort))
    return advise(
      standby.labName,
      `Let it follow ${primary} on port ${primaryReport.port}`,
      actionRemedy('rejoin', standby.node),
    );
  return (
    adviseOnListenAddress(primary, { host: triedAddress, port: primaryReport.port }, primaryReport) ??
    adviseUnknownCause()
  );
}
