import { standbyTools, type DataTool } from './data-tool.ts';
import type { PostgresServerFacts } from './server-facts.ts';

/**
 * Work in progress on a server, which a start, a promotion or a rejoin would undo.
 * - `recovery`: a recovery from an archive or to a target. Its server may also be stopped, before or after it has run.
 * - `startup`: the server replays its WAL, e.g. after a crash, and accepts no sessions until then.
 * - `tool`: a program is changing the data.
 */
export type ServerWork =
  | { readonly kind: 'recovery'; readonly target: string | null; readonly isPaused: boolean }
  | { readonly kind: 'startup' }
  | ({ readonly kind: 'tool' } & DataTool);

/** Returns the work in progress on a server, or null if there is none. */
export function findServerWork(server: PostgresServerFacts): ServerWork | null {
  const { node, answers, report, tool, startMode, absenceReason, isStarting } = server;
  if (node.state !== 'running') return null;
  if (answers && report !== null) {
    // A standby with a target that is left over from an earlier recovery replicates until it reaches that target.
    const isRecovering = report.isRestoring || (report.recoveryTarget !== null && report.paused);
    return isRecovering ? { kind: 'recovery', target: report.recoveryTarget, isPaused: report.paused } : null;
  }
  if (tool != null && absenceReason !== 'unknown') return { kind: 'tool', ...tool };
  if (startMode === 'recovery') return { kind: 'recovery', target: null, isPaused: false };
  return isStarting === true ? { kind: 'startup' } : null;
}

/** Whether the work ends with a standby, so that promoting another server does not undo it. */
export const isMakingStandby = (server: PostgresServerFacts): boolean => {
  const work = findServerWork(server);
  if (work === null || work.kind === 'recovery') return false;
  return (work.kind === 'tool' && standbyTools.includes(work.name)) || server.startMode === 'standby';
};

/** Describes the work on a node, in a sentence without a full stop. */
export function describeServerWork({ node: { name }, absenceReason }: PostgresServerFacts, work: ServerWork): string {
  if (work.kind === 'tool') return `${work.name} (process ${work.pid}) is working on the data of ${name}`;
  if (work.kind === 'startup') return `The server on ${name} is still starting, and replays its write-ahead log`;
  if (absenceReason === 'stopped') return `The server on ${name} is set up for a point-in-time recovery`;
  const recovery = work.target === null ? 'a recovery from an archive' : `a point-in-time recovery (${work.target})`;
  return `The server on ${name} ${work.isPaused ? 'has paused' : 'is running'} ${recovery}`;
}
