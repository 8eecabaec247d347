import type { NodeCommand, Operator, Step } from '../../../core/steps/step.ts';
import { commandsStep, procedureStep } from '../../../core/recipes/commands.ts';
import { asPostgres, baseBackupCommand, postgresBinFolder, rewindCommand, type PostgresServer } from '../commands.ts';
import { restartAsStandbyCommands } from '../standby-settings.ts';
import { findFork } from '../replicas/find-fork.ts';
import { endsBeforeFork, getCurrentTimeline, type WalState } from '../replicas/history.ts';
import { listWalSegments, type LiveWalState } from '../replicas/read-wal-state.ts';
import { formatShellLine } from '../../../../shared/text/shell-line.ts';

/** The steps of one method to replace a node's data with that of the primary. */
export interface DataReplacement {
  /** The steps that run while the node's server is still running. */
  readonly stepsBeforeStop: readonly Step[];
  /** The steps that run once the server is stopped. The last of them leaves it running. */
  readonly stepsAfterStop: readonly Step[];
}

const timeoutMs = 180_000;

/** Builds the shell lines that replace a server's data by a copy, which is made in a folder beside it. */
function buildCopyLines(server: PostgresServer, primary: PostgresServer) {
  const { node, dataFolder } = server;
  const [newFolder, oldFolder] = [`${dataFolder}.new`, `${dataFolder}.old`];
  const [data, copy, old] = [dataFolder, newFolder, oldFolder].map((folder) => formatShellLine([folder]));
  const stop = `${postgresBinFolder}/pg_ctl stop --pgdata=${data} --mode=immediate`;
  return {
    newFolder,
    oldFolder,
    backUp: toShellLine(baseBackupCommand(node, primary, newFolder)),
    hasCopy: `test -d ${copy}`,
    swap: `mv -T ${data} ${old} && mv -T ${copy} ${data}`,
    undoSwap: `test ! -d ${old} || { ${stop}; rm -rf ${data} && mv -T ${old} ${data}; }`,
  };
}

/** Formats a command of {@link asPostgres} for a shell that already runs as that user. */
const toShellLine = ({ words }: NodeCommand) =>
  formatShellLine(words.slice(words.indexOf('--') + 1).filter((word) => typeof word === 'string'));
const shellCommand = (node: string, line: string) => asPostgres(node, 'sh', '-c', line);
const removeCommand = (node: string, ...folders: readonly string[]) => asPostgres(node, 'rm', '-rf', ...folders);

/** If the run fails, a step's `undo` runs without asking the user, and any failure of that undo is reported. */
const rollbackOptions = { undoesWithoutAsking: true, isUndoFailureHarmless: () => false, timeout: timeoutMs } as const;

/**
 * Plans the replacement with `pg_basebackup`, in three steps:
 * 1. Copy the primary's data to `newFolder`, while the node's server still runs.
 * 2. Move the data folder to `oldFolder`, put the copy in its place, and start the server.
 * 3. Delete `oldFolder`. This is the point of no return. A failure before it brings the old data back.
 */
export function planBaseBackupReplacement(server: PostgresServer, primary: PostgresServer): DataReplacement {
  const { node } = server;
  const { newFolder, oldFolder, swap, undoSwap } = buildCopyLines(server, primary);
  return {
    stepsBeforeStop: [
      commandsStep(
        'copy',
        `Copy the database to ${node}`,
        [[removeCommand(node, newFolder, oldFolder), baseBackupCommand(node, primary, newFolder)]],
        { ...rollbackOptions, undo: [removeCommand(node, newFolder)] },
      ),
    ],
    stepsAfterStop: [
      commandsStep(
        'swap',
        `Start ${node} with the copy`,
        [restartAsStandbyCommands(server, primary, shellCommand(node, swap))],
        {
          ...rollbackOptions,
          undo: [shellCommand(node, undoSwap)],
        },
      ),
      commandsStep('tidy', `Delete the old data of ${node}`, [[removeCommand(node, oldFolder)]], { irreversible: {} }),
    ],
  };
}

/**
 * Plans the replacement with `pg_rewind`, or with a copy if that cannot work. Both discard the same data. `pg_rewind`
 * reads the node's own WAL back to the last checkpoint before the fork. But each checkpoint since, as after a crash,
 * removes all WAL beyond `wal_keep_size`, and that shows only once the server has stopped.
 * @param getObstacle returns the result of {@link findRewindObstacle} from before the stop
 */
export function planAutomaticReplacement(
  server: PostgresServer,
  primary: PostgresServer,
  getObstacle: () => string | null,
): DataReplacement {
  const { node } = server;
  const { newFolder, oldFolder, backUp, hasCopy, swap } = buildCopyLines(server, primary);
  const tryRewind = async (operator: Operator) => {
    const { exitCode, stderr } = await operator.attempt(rewindCommand(server, primary, '--dry-run'));
    return exitCode === 0 ? null : (findRewindError(stderr) ?? `it exits with ${exitCode}`);
  };
  const chooseMethod = async (operator: Operator) => {
    await operator.run(removeCommand(node, newFolder, oldFolder));
    const obstacle = getObstacle() ?? (await tryRewind(operator));
    if (obstacle === null) return '';
    // The folder tells the next steps to copy.
    await operator.run(asPostgres(node, 'mkdir', '--mode=750', newFolder));
    return `pg_rewind cannot repair ${node}, so everything is copied: ${obstacle}.`;
  };
  const replace = `if ${hasCopy}; then ${swap}; else ${toShellLine(rewindCommand(server, primary))}; fi`;
  return {
    stepsBeforeStop: [],
    stepsAfterStop: [
      procedureStep('try', 'Try pg_rewind without changes', chooseMethod),
      commandsStep(
        'copy',
        `Copy the database to ${node}, if needed`,
        [[shellCommand(node, `! ${hasCopy} || ${backUp}`)]],
        {
          ...rollbackOptions,
          undo: [removeCommand(node, newFolder)],
        },
      ),
      commandsStep(
        'rejoin',
        `Replace the data and start ${node}`,
        [[...restartAsStandbyCommands(server, primary, shellCommand(node, replace)), removeCommand(node, oldFolder)]],
        { timeout: timeoutMs, irreversible: { defersCancellation: true } },
      ),
    ],
  };
}

/** Builds one command that rewinds a stopped server, and copies everything if that fails. */
export function rewindOrCopyCommand(server: PostgresServer, primary: PostgresServer): NodeCommand {
  const { newFolder, oldFolder, backUp, swap } = buildCopyLines(server, primary);
  const tidy = formatShellLine(['rm', '-rf', newFolder, oldFolder]);
  const rewind = toShellLine(rewindCommand(server, primary));
  return shellCommand(server.node, `${rewind} || { ${tidy} && ${backUp} && ${swap} && ${tidy}; }`);
}

const findRewindError = (output: string) => /pg_rewind: error: (.*)/.exec(output)?.[1];

/**
 * Plans the replacement with `pg_rewind`. A dry run comes first, so that after a refusal the action can still restart
 * the server on its unchanged data.
 * @param options `isStopped` says that the server was already stopped before the action. `copyCommand` copies
 *   everything instead, and is suggested if `pg_rewind` fails
 */
export function planRewindReplacement(
  server: PostgresServer,
  primary: PostgresServer,
  { isStopped, copyCommand }: { readonly isStopped: boolean; readonly copyCommand: string },
): DataReplacement {
  const { node } = server;
  const explainRewindFailure = (output: string) => {
    const reason = findRewindError(output);
    return reason === undefined ? null : { message: `pg_rewind cannot repair ${node}: ${reason}.`, fix: copyCommand };
  };
  const dryRunStep = commandsStep(
    'try',
    'Try pg_rewind without changes',
    [[rewindCommand(server, primary, '--dry-run')]],
    {
      explainFailure: explainRewindFailure,
    },
  );
  return {
    stepsBeforeStop: [],
    stepsAfterStop: [
      // A server that was already stopped gets no dry run. It may have crashed, which a dry run refuses, and the action
      // would not restart it after a refusal anyway.
      ...(isStopped ? [] : [dryRunStep]),
      // This step cannot be rolled back or cancelled, because a server must not start on partly rewound data.
      commandsStep(
        'rejoin',
        `Rewind and start ${node}`,
        [restartAsStandbyCommands(server, primary, rewindCommand(server, primary))],
        {
          timeout: timeoutMs,
          explainFailure: explainRewindFailure,
          irreversible: { defersCancellation: true },
        },
      ),
    ],
  };
}

/**
 * Returns why `pg_rewind` would fail, or would succeed but leave a standby that never replicates. Null if there is no
 * known reason.
 */
export async function findRewindObstacle(
  operator: Operator,
  replicaState: WalState | null,
  primary: LiveWalState,
): Promise<string | null> {
  if (replicaState === null) return 'its data cannot be read';
  // The fork is the last point that the write-ahead logs of both servers have in common.
  const fork = await findFork(operator, replicaState, primary);
  if (fork === null) return `it is not a copy of ${primary.node}`;
  const hasSameTimelineNumber = getCurrentTimeline(replicaState) === getCurrentTimeline(primary);
  const forksBeforeCurrentTimeline = fork.historyIndex < replicaState.history.length - 1;
  // *Twins* are two different timelines with the same number, e.g. after two standbys were promoted and both call their
  // new timeline 2. pg_rewind only compares the numbers, and would report that there is nothing to do. Twins show in
  // the WAL records, or in histories that part before their equally numbered last timelines.
  if (fork.areTimelinesTwins === true || (hasSameTimelineNumber && forksBeforeCurrentTimeline))
    return `it has its own timeline ${getCurrentTimeline(replicaState)}, and ${primary.node} has another one with that number`;
  // No WAL record is left that could rule out twins.
  if (fork.mayTimelinesBeTwins === true) return `it has no write-ahead log in common with ${primary.node} any more`;
  // The rewound server needs the primary's WAL from the fork on. If the server's own WAL ends before the fork, it needs
  // the primary's from that end on.
  const neededPosition = endsBeforeFork(replicaState, fork)
    ? (replicaState.endPosition ?? fork.position)
    : fork.position;
  const [oldestSegment] = await listWalSegments(operator, primary);
  return oldestSegment !== undefined && oldestSegment.startPosition > neededPosition
    ? `${primary.node} has removed the write-ahead log that it needs`
    : null;
}
