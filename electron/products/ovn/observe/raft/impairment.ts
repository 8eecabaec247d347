import type { Impairment } from '../../../../../shared/model/database.ts';
import type { AdviceWithRemedy } from '../../../../../shared/verdict/remedy.ts';
import { appctl, restart } from '../ovsdb/appctl.ts';
import type { OvnDatabase } from '../ovsdb/database-server.ts';
import type { FollowerProblem } from './leader-view.ts';
import type { LoggedError } from '../ovsdb/server-log.ts';

/** What is known about one server of a Raft database that may be wrong. */
export interface ServerProblems {
  readonly node: string;
  readonly database: OvnDatabase;
  /** Node that leads; null while there is none. */
  readonly leader: string | null;
  readonly answers: boolean;
  /** Its own status, e.g. `failed`. */
  readonly status: string | null;
  /** Reported by the leader. */
  readonly problem: FollowerProblem | null;
  readonly error: LoggedError | null;
}

/** Why a server cannot vote although it responds, or why it cannot start; null if nothing is wrong. */
export function impairmentOf(problems: ServerProblems): Impairment | null {
  const { node, database, leader, answers, status, problem, error } = problems;
  const { short } = database;
  if (!answers) {
    if (error?.of !== 'open') return null;
    return {
      cause: 'damaged',
      message: `${short} does not start on ${node}: ${error.reason}`,
      fix: `Remove ${node}, then add a node.`,
      remedies: [{ do: 'remove-member', node }],
    };
  }
  if (status === 'failed')
    return {
      cause: 'cannot-write',
      message: `${node} cannot write to ${short}: ${reasonOf(error)}`,
      fix: `Free disk space on ${node}, then restart the server there: \`${restart(database)}\``,
    };
  if (problem === null || leader === null) return null;
  if (error?.of === 'write')
    return {
      cause: 'cannot-write',
      message: `${node} cannot write to ${short}: ${reasonOf(error)}`,
      ...rewrite(`Free disk space on ${node}.`, node, database),
    };
  return problem === 'unreachable'
    ? {
        cause: 'unreachable',
        message: `${node} does not respond to ${leader}, which leads ${short}`,
        fix: `Check the network between ${node} and ${leader}.`,
      }
    : {
        cause: 'behind',
        message: `The copy of ${short} on ${node} is out of date and does not catch up with ${leader}`,
        fix: `Check the disk and the load of ${node}.`,
      };
}

/**
 * How to repair a database file with a gap. Entries that a server could not write are still missing after space was freed, and a server does not open
 * such a file: `record 38 with index 32 skips past expected index 20`. But the running server has them in memory, and a compaction writes them all
 * to a new file.
 */
export function rewrite(first: string, node: string, database: OvnDatabase): AdviceWithRemedy {
  const command = appctl(database, 'ovsdb-server/compact');
  return {
    fix: `${first} Then rewrite the database file on ${node}: \`${command}\``,
    remedies: [{ do: 'type', node, command }],
  };
}

function reasonOf(error: LoggedError | null): string {
  if (error === null) return 'its log does not say why';
  return error.reason === 'No space left on device' ? 'disk full' : error.reason;
}
