import type { LabView } from '../../../../../shared/model/lab.ts';
import { listed } from '../../../../../shared/text/sentences.ts';
import { commandsStep, on } from '../../../../recipes/commands.ts';
import type { Step } from '../../../../steps/step.ts';
import { startWithSavedOptions, type OvnDatabase } from '../commands.ts';
import { activeNodes, databaseIn } from '../server-state.ts';
import type { Server } from './keep-rows.ts';

/** Active servers that do not respond, although their node runs. They would take writes again when they wake up. */
export function hungServers(view: LabView, which: readonly OvnDatabase[]): readonly Server[] {
  const runs = (node: string) => view.nodes.some(({ name, state }) => name === node && state === 'running');
  return which.flatMap((database) => {
    const { replicas = [] } = databaseIn(view, database) ?? {};
    // One that hung before Quorate looked cannot be asked, but its backups still name it.
    const isSource = (node: string) =>
      activeNodes(view, database).length === 0 && replicas.some(({ sync }) => sync?.node === node);
    return replicas
      .filter(
        ({ node, kind, answers, leads }) => kind === 'unknown' && !answers && runs(node) && (leads ?? isSource(node)),
      )
      .map(({ node }) => ({ node, database }));
  });
}

/** Kills these servers, and starts them again if the action fails. Their files keep all that they have acknowledged. */
export function fenceSteps(hung: readonly Server[]): readonly Step[] {
  const nodes = [...new Set(hung.map(({ node }) => node))];
  if (nodes.length === 0) return [];
  return [
    commandsStep(
      'fence',
      `Kill the active server on ${listed(nodes)}, which does not respond`,
      hung.map(({ node, database }) => [on(node, 'pkill', '-KILL', '-F', `/var/run/ovn/ovn${database.id}_db.pid`)]),
      { undo: nodes.map(startWithSavedOptions), undoAtOnce: true, nothingToUndo: () => false },
    ),
  ];
}
