import type { Operator, Step } from '../../../core/steps/step.ts';
import { commandsStep } from '../../../core/recipes/commands.ts';
import {
  asPostgres,
  baseBackupCommand,
  postgresDataFolder,
  postgresBinFolder,
  rewindCommand,
  startServer,
} from '../commands.ts';
import { findFork } from '../replicas/find-fork.ts';
import { endsBeforeFork, getCurrentTimeline, type WalState } from '../replicas/history.ts';
import { listWalSegments, type LiveWalState } from '../replicas/read-wal-state.ts';

/** The steps of one method to replace a node's data with that of the primary. */
export interface DataReplacement {
  /** The steps that run while the node's server is still running. */
  readonly prepare: readonly Step[];
  /** The steps that run once the server is stopped. The last of them leaves it running. */
  readonly replace: readonly Step[];
}

const timeoutMs = 180_000;
const [newFolder, oldFolder] = [`${postgresDataFolder}.new`, `${postgresDataFolder}.old`];

/**
 * Plans the replacement with `pg_basebackup` from the primary at `host`. The old data is only deleted once a server
 * runs on the new data.
 */
export function planBaseBackupReplacement(node: string, host: string): DataReplacement {
  const removeFolders = (...folders: readonly string[]) => asPostgres(node, 'rm', '-rf', ...folders);
  const shell = (line: string) => asPostgres(node, 'sh', '-c', line);
  const stopCommand = `${postgresBinFolder}/pg_ctl stop --pgdata=${postgresDataFolder} --mode=immediate`;
  // If the action fails, `undo` runs without asking the user, and every failure of `undo` is reported.
  const rollbackOptions = { undoAtOnce: true, nothingToUndo: () => false, timeout: timeoutMs } as const;
  return {
    prepare: [
      commandsStep(
        'copy',
        `Copy the database to ${node}`,
        [[removeFolders(newFolder, oldFolder), baseBackupCommand(node, host, newFolder)]],
        {
          ...rollbackOptions,
          undo: [removeFolders(newFolder)],
        },
      ),
    ],
    replace: [
      commandsStep(
        'swap',
        `Start ${node} with the copy`,
        [
          [
            shell(`mv -T ${postgresDataFolder} ${oldFolder} && mv -T ${newFolder} ${postgresDataFolder}`),
            startServer(node),
          ],
        ],
        {
          ...rollbackOptions,
          undo: [
            shell(
              `test ! -d ${oldFolder} || { ${stopCommand}; rm -rf ${postgresDataFolder} && mv -T ${oldFolder} ${postgresDataFolder}; }`,
            ),
          ],
        },
      ),
      commandsStep('tidy', `Delete the old data of ${node}`, [[removeFolders(oldFolder)]], { noWayBack: {} }),
    ],
  };
}

/**
 * Plans the replacement with `pg_rewind` from the primary at `host`.
 * @param copyCommand the command that copies everything instead, which is suggested if `pg_rewind` fails
 */
export function planRewindReplacement(
  node: string,
  host: string,
  { isStopped, copyCommand }: { readonly isStopped: boolean; readonly copyCommand: string },
): DataReplacement {
  const explain = (output: string) => {
    const reason = /pg_rewind: error: (.*)/.exec(output)?.[1];
    return reason === undefined ? null : { message: `pg_rewind cannot repair ${node}: ${reason}.`, fix: copyCommand };
  };
  const dryRunStep = commandsStep('try', 'Try pg_rewind without changes', [[rewindCommand(node, host, '--dry-run')]], {
    explainFailure: explain,
  });
  return {
    prepare: [],
    replace: [
      // Skip the dry run for a server that was already stopped. A dry run refuses a server that has crashed, and there
      // is no running state to roll back to.
      ...(isStopped ? [] : [dryRunStep]),
      // This step cannot be rolled back or cancelled, because a server must not start on partly rewound data.
      commandsStep('rejoin', `Rewind and start ${node}`, [[rewindCommand(node, host), startServer(node)]], {
        timeout: timeoutMs,
        explainFailure: explain,
        noWayBack: { mustFinish: true },
      }),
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
  const forksBeforeCurrentTimeline = fork.index < replicaState.history.length - 1;
  // Detect twins: two different timelines with the same number. pg_rewind only compares the numbers, and would report
  // that there is nothing to do.
  if (fork.isTwin === true || (hasSameTimelineNumber && forksBeforeCurrentTimeline))
    return `it has its own timeline ${getCurrentTimeline(replicaState)}, and ${primary.node} has another one with that number`;
  if (fork.mayBeTwin === true) return `it has no write-ahead log in common with ${primary.node} any more`;
  // The rewound server replays the primary's WAL from the fork, or from its own end if that comes earlier.
  const neededPosition = endsBeforeFork(replicaState, fork) ? (replicaState.end ?? fork.position) : fork.position;
  const [oldestSegment] = await listWalSegments(operator, primary);
  return oldestSegment !== undefined && oldestSegment.begin > neededPosition
    ? `${primary.node} has removed the write-ahead log that it needs`
    : null;
}
