import type { Warning } from '../../../../shared/model/warning.ts';
import { getQuorum } from '../../../../shared/verdict/quorum.ts';
import { actionRemedy, advise, type Advice } from '../../../../shared/verdict/remedy.ts';
import type { HasPersisted } from '../../../core/observers/problem-debouncer.ts';
import type { PostgresServerFacts, PostgresWarningFacts } from './server-facts.ts';
import { describeServerWork, findServerWork, isMakingStandby, type ServerWork } from './server-work.ts';
import { adviseShellCommand, formatPsqlCommand } from './shell-advice.ts';

/** How long a server must be starting before that causes a warning. Each restart takes a moment. */
const startupDebounceMs = 2000;

/** Warns of work in progress on a server. The only repair that it offers is the next step of that work. */
export function warnOfServerWork(
  server: PostgresServerFacts,
  { lab, database }: PostgresWarningFacts,
  hasPersisted: HasPersisted,
): Warning | null {
  const work = findServerWork(server);
  if (work === null) return null;
  if (work.kind === 'startup' && !hasPersisted(`${server.node.name} starts`, startupDebounceMs)) return null;
  return {
    code: 'replica/restoring',
    message: `${describeServerWork(server, work)}.`,
    ...adviseOnWork(lab, server, work, getQuorum(database).leaders[0] ?? null),
    ...(server.sessionRefusal === null ? {} : { quote: { node: server.node.name, text: server.sessionRefusal } }),
    // A deploy runs the same tools.
    ...(work.kind === 'recovery' ? {} : { unfinished: true }),
  };
}

function adviseOnWork(
  lab: string,
  { node, absenceReason }: PostgresServerFacts,
  work: ServerWork,
  primary: string | null,
): Advice {
  if (work.kind === 'tool') return { fix: 'Wait until it has ended, and start the server only then.' };
  if (work.kind === 'startup') return { fix: 'Wait: a restart would begin again. Its log shows how far it is.' };
  if (primary !== null)
    return {
      fix: `Do not let the recovery end while ${primary} is the primary, because that makes a second one. For a standby, remove the target and recovery.signal, create standby.signal, and restart the server.`,
    };
  if (absenceReason === 'stopped')
    return advise(lab, 'The recovery runs when the server starts', actionRemedy('start-server', node.name));
  if (!work.isPaused) return { fix: 'Wait until the recovery ends. Its log shows how far it is.' };
  return adviseShellCommand(
    'Check the data. If it is right, resume the recovery: at its target, that makes the server the primary',
    node.name,
    formatPsqlCommand('SELECT pg_wal_replay_resume()'),
  );
}

/**
 * Returns the advice for a lab without a primary, if work in progress may bring one back. Promoting a standby would
 * undo that work, since the standby has the writes that a recovery leaves out. Null if there is no such work.
 */
export function adviseAgainstFailover(
  servers: readonly PostgresServerFacts[],
): Pick<Warning, 'fix' | 'followsFrom'> | null {
  const node = servers.find((server) => findServerWork(server) !== null && !isMakingStandby(server))?.node.name;
  if (node === undefined) return null;
  return {
    fix: `Let the work on ${node} end. Promote a standby only to give that work up.`,
    followsFrom: { code: 'replica/restoring', node },
  };
}
