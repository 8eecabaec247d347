import type { Impairment } from '../../../../../shared/model/replica.ts';
import type { Advice, AdviceWithRemedy } from '../../../../../shared/verdict/remedy.ts';
import { adviseUnknownCause } from '../../../../core/recipes/causes.ts';
import { formatAppctlCommand, formatServerRestartCommand } from '../ovsdb/appctl.ts';
import type { ObservedOvnDatabase } from '../ovsdb/database-server.ts';
import type { FollowerProblem } from './leader-view.ts';
import { noSpaceReason, type LoggedError } from '../ovsdb/server-log.ts';
import { diagnoseStartFailure } from '../ovsdb/start-failure.ts';
import type { KnownNodes } from '../../../../core/recipes/service-commands.ts';

/** The evidence about what may be wrong with one server of a Raft database. */
export interface RaftServerEvidence {
  readonly node: string;
  readonly nodes: KnownNodes;
  readonly database: ObservedOvnDatabase;
  /** The leader's node, or null while there is no leader. */
  readonly leader: string | null;
  readonly answers: boolean;
  /** The status that the server itself reports, e.g. `failed`. */
  readonly status: string | null;
  readonly problemSeenByLeader: FollowerProblem | null;
  readonly loggedError: LoggedError | null;
  readonly isDiskFull: boolean;
}

/**
 * Diagnoses why a Raft server cannot vote although it responds, or why it cannot start. Returns null if nothing is
 * wrong. The cases, in order:
 * - The server does not respond: it is only diagnosed if it has logged a failure to open its database.
 * - The server reports itself as `failed`: a disk error has stopped it, and only a restart revives it.
 * - The server is the leader, or there is no leader: it is not impaired.
 * - The leader sees no problem with this follower: only a full disk impairs it.
 * - The leader sees a problem: the cause is a disk error if there is one. Otherwise the follower is unreachable or
 *   behind.
 */
export function diagnoseRaftImpairment(evidence: RaftServerEvidence): Impairment | null {
  const { node, database, leader, answers, status, problemSeenByLeader, loggedError, isDiskFull } = evidence;
  const { short } = database;
  if (!answers) return loggedError?.operation === 'open' ? diagnoseStartFailure(node, short, loggedError) : null;
  const writeError = loggedError?.operation === 'write' ? loggedError : null;
  const isOutOfSpace = isDiskFull || writeError?.reason === noSpaceReason;
  const buildWriteImpairment = (adviceIfFull: Advice, otherAdvice: Advice = adviseUnknownCause()): Impairment => ({
    cause: 'cannot-write',
    message: `${node} cannot write to ${short}${isOutOfSpace ? ': disk full' : ''}`,
    ...(isOutOfSpace ? adviceIfFull : otherAdvice),
    ...(writeError === null ? {} : { quote: writeError.quote }),
  });
  if (status === 'failed')
    return buildWriteImpairment(
      {
        fix: `Free disk space on ${node}, then restart the server there: \`${formatServerRestartCommand(database, evidence.nodes, node)}\``,
      },
      adviseRestart(evidence),
    );
  // A leader with a full disk keeps its role until a write fails, so it is not impaired yet (see `predictions.ts`).
  if (leader === null || leader === node) return null;
  if (problemSeenByLeader === null)
    return isDiskFull ? buildWriteImpairment({ fix: `Free disk space on ${node}.` }) : null;
  if (writeError !== null || isDiskFull)
    return buildWriteImpairment(adviseCompaction(`Free disk space on ${node}.`, node, database));
  if (loggedError?.operation === 'sync') return buildSyncImpairment(evidence, loggedError);
  return problemSeenByLeader === 'unreachable'
    ? {
        cause: 'unreachable',
        message: `${node} does not respond to ${leader}, which leads ${short}`,
        ...adviseUnknownCause(`Check the network between ${node} and ${leader}.`),
      }
    : {
        cause: 'behind',
        message: `The copy of ${short} on ${node} is out of date and does not catch up with ${leader}`,
        ...adviseUnknownCause(`Check the disk and the load of ${node}.`),
      };
}

/**
 * The impairment of a follower whose fsync has failed. A follower only acknowledges entries once they are synced, and
 * only retries the fsync with the next write (ovsdb/log.c).
 */
function buildSyncImpairment(evidence: RaftServerEvidence, { quote }: LoggedError): Impairment {
  return {
    cause: 'cannot-write',
    message: `${evidence.node} could not sync its file of ${evidence.database.short}, and has stopped answering the leader`,
    ...adviseRestart(evidence),
    quote,
  };
}

function adviseRestart({ nodes, node, database }: RaftServerEvidence): AdviceWithRemedy {
  const command = formatServerRestartCommand(database, nodes, node);
  return {
    fix: `When the disk of ${node} works again, restart the server there: \`${command}\``,
    remedies: [{ do: 'type', node, command }],
  };
}

/**
 * Returns advice to compact a database file that has a gap.
 * Entries that a server could not write stay missing from its file, even after space is freed. At its next start, the
 * server would reject that file: `record 38 with index 32 skips past expected index 20`. The running server still has
 * the entries in memory, and a compaction writes them all to a new file.
 * @param firstStep a sentence that says what to do before the compaction
 */
export function adviseCompaction(firstStep: string, node: string, database: ObservedOvnDatabase): AdviceWithRemedy {
  const command = formatAppctlCommand(database, 'ovsdb-server/compact');
  return {
    fix: `${firstStep} Then rewrite the database file on ${node}: \`${command}\``,
    remedies: [{ do: 'type', node, command }],
  };
}
