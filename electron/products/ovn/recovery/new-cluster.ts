import type { LabView } from '../../../../shared/model/lab.ts';
import { on } from '../../../core/recipes/commands.ts';
import type { NodeCommand } from '../../../core/steps/step.ts';

/**
 * Builds the commands that convert the file of a stopped Raft server into that of a new single-server cluster
 * (ovsdb(7), "Manually Recovering a Clustered Database"). Only the last command changes that file, so an interruption
 * leaves either the old cluster or the new one.
 * @param id the id of the database, whose election timer is preserved
 */
export function buildNewClusterCommands(
  view: LabView | null,
  node: string,
  id: string,
  file: string,
): readonly NodeCommand[] {
  const electionTimerMs = view?.databases.find((one) => one.id === id)?.electionTimer ?? null;
  const [standaloneFile, newFile, addressCaptureName] = [`${file}.standalone`, `${file}.new`, `address:${id}`];
  const options = electionTimerMs === null ? [] : [`--election-timer=${electionTimerMs}`];
  return [
    on(node, 'rm', '-f', standaloneFile, newFile),
    { ...on(node, 'ovsdb-tool', 'db-local-address', file), capture: { name: addressCaptureName, secret: false } },
    on(node, 'ovsdb-tool', 'cluster-to-standalone', standaloneFile, file),
    on(node, 'ovsdb-tool', ...options, 'create-cluster', newFile, standaloneFile, { captured: addressCaptureName }),
    on(node, 'rm', standaloneFile),
    on(node, 'mv', newFile, file),
  ];
}

/**
 * Builds the commands that stop runit services. They are also killed, because a Raft server without a majority may
 * never finish its `exit`.
 */
export const buildStopServicesCommands = (node: string, services: readonly string[]): readonly NodeCommand[] => [
  on(node, 'sv', 'down', ...services),
  on(node, 'sv', 'kill', ...services),
  on(node, 'sv', '-w', '20', 'down', ...services),
];
