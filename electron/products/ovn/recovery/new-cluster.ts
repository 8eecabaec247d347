import type { LabView } from '../../../../shared/model/lab.ts';
import { on } from '../../../core/recipes/commands.ts';
import type { NodeCommand } from '../../../core/steps/step.ts';

/**
 * Makes the file of a stopped Raft server that of a new cluster with one server (ovsdb(7), "Manually Recovering a
 * Clustered Database"). Only the last command changes that file, so an interruption leaves the old cluster or the new
 * one.
 * @param id of the database, whose election timer is kept
 */
export function newCluster(view: LabView | null, node: string, id: string, file: string): readonly NodeCommand[] {
  const timer = view?.databases.find((one) => one.id === id)?.electionTimer ?? null;
  const [standalone, next, address] = [`${file}.standalone`, `${file}.new`, `address:${id}`];
  const options = timer === null ? [] : [`--election-timer=${timer}`];
  return [
    on(node, 'rm', '-f', standalone, next),
    { ...on(node, 'ovsdb-tool', 'db-local-address', file), capture: { name: address, secret: false } },
    on(node, 'ovsdb-tool', 'cluster-to-standalone', standalone, file),
    on(node, 'ovsdb-tool', ...options, 'create-cluster', next, standalone, { captured: address }),
    on(node, 'rm', standalone),
    on(node, 'mv', next, file),
  ];
}

/** Stops runit services. Without a majority, a Raft server may not finish its `exit`, and is killed. */
export const stopServers = (node: string, services: readonly string[]): readonly NodeCommand[] => [
  on(node, 'sv', 'down', ...services),
  on(node, 'sv', 'kill', ...services),
  on(node, 'sv', '-w', '20', 'down', ...services),
];
