import type { LabView } from '../../../shared/model/lab.ts';
import { apart } from '../../recipes/bring-back.ts';
import { commandsStep, on } from '../../recipes/commands.ts';
import { viewOf } from '../../recipes/lab-objects.ts';
import { replicaOn, responds } from '../../recipes/promote-by-hand.ts';
import type { ActionRequest } from '../../recipes/recipe.ts';
import type { Step } from '../../steps/step.ts';
import { mainDatabase, type RecipeFile } from '../format/recipe-file.ts';
import { mainIn } from './members.ts';

/**
 * The steps of an action that `repairs: old primary`. Where a person promotes, a node that is away is woken for them, and stays disconnected until
 * it reports that it no longer leads.
 * @param stepsFor the steps of the action itself
 */
export function withComeback(
  file: RecipeFile,
  asked: ActionRequest,
  stepsFor: (asked: ActionRequest) => readonly Step[],
): readonly Step[] {
  const view = viewOf(asked);
  const node = asked.node ?? '';
  const { promote, service } = mainDatabase(file);
  const isStopped = service !== null && replicaOn(mainIn(file, view), node)?.kind === 'stopped';
  const away = promote === null ? null : apart({ ...asked, node }, [mainIn(file, view)], { isDown: isStopped });
  if (away === null) return stepsFor(asked);
  const nodes = view.nodes.map((one) => (one.name === node ? { ...one, state: 'running' as const } : one));
  const awake = { kind: 'active', answers: true, leads: true, cut: true } as const;
  const databases = view.databases.map((one) =>
    one === mainIn(file, view)
      ? { ...one, replicas: one.replicas.map((own) => (own.node === node ? { ...own, ...awake } : own)) }
      : one,
  );
  const until = (id: string, title: string, isMet: (seen: LabView) => boolean): Step => ({
    kind: 'wait',
    id,
    title,
    timeout: 60_000,
    unmet: (seen) => {
      const replica = replicaOn(mainIn(file, seen), node);
      return isMet(seen) ? null : `${node}: ${replica?.status ?? replica?.role ?? 'no response yet'}`;
    },
    script: [],
  });
  return [
    ...away.wake,
    ...(isStopped ? [commandsStep('service', `Start ${service}`, [[on(node, 'systemctl', 'start', service)]])] : []),
    until('awake', `Wait until the server of ${node} responds`, (seen) => responds(mainIn(file, seen), node)),
    ...stepsFor({ ...asked, view: { ...view, nodes, databases } }),
    until(
      'demoted',
      `Wait until ${node} takes no writes`,
      (seen) => replicaOn(mainIn(file, seen), node)?.leads === false,
    ),
    away.reconnect,
  ];
}
