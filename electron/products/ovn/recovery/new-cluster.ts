import type { LabView } from '../../../../shared/model/lab.ts';
import { nodeCommand } from '../../../core/recipes/commands.ts';
import type { NodeCommand } from '../../../core/steps/step.ts';

/**
 * Builds the commands that convert the file of a stopped Raft server into that of a new single-server cluster
 * (ovsdb(7), "Manually Recovering a Clustered Database"). The server keeps its address and election timer. Only the
 * last command changes its file, so an interruption leaves either the old cluster or the new one.
 */
export function buildNewClusterCommands(
  view: LabView | null,
  node: string,
  databaseId: string,
  file: string,
): readonly NodeCommand[] {
  const electionTimerMs = view?.databases.find((database) => database.id === databaseId)?.electionTimer ?? null;
  const standaloneFile = `${file}.standalone`;
  const newFile = `${file}.new`;
  // The name under which one command's output, the server's address, is passed to a later command.
  const addressCaptureName = `address:${databaseId}`;
  const timerOptions = electionTimerMs === null ? [] : [`--election-timer=${electionTimerMs}`];
  return [
    nodeCommand(node, 'rm', '-f', standaloneFile, newFile),
    {
      ...nodeCommand(node, 'ovsdb-tool', 'db-local-address', file),
      capture: { name: addressCaptureName, secret: false },
    },
    nodeCommand(node, 'ovsdb-tool', 'cluster-to-standalone', standaloneFile, file),
    nodeCommand(node, 'ovsdb-tool', ...timerOptions, 'create-cluster', newFile, standaloneFile, {
      captured: addressCaptureName,
    }),
    nodeCommand(node, 'rm', standaloneFile),
    nodeCommand(node, 'mv', newFile, file),
  ];
}

/**
 * Builds the commands that stop runit services. They are also killed, because a Raft server without a majority may
 * never finish its `exit`.
 */
export const buildStopServicesCommands = (node: string, services: readonly string[]): readonly NodeCommand[] => [
  nodeCommand(node, 'sv', 'down', ...services),
  nodeCommand(node, 'sv', 'kill', ...services),
  nodeCommand(node, 'sv', '-w', '20', 'down', ...services),
];
