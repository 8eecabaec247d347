import { hasVotes } from '../../../../shared/model/database.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { tallyOf } from '../../../../shared/verdict/quorum.ts';
import { apart } from '../../recipes/bring-back.ts';
import { commandsStep, on } from '../../recipes/commands.ts';
import type { GuardStep } from '../../recipes/guard/guard.ts';
import { viewOf } from '../../recipes/lab-objects.ts';
import { replicaOn, responds } from '../../recipes/promote-by-hand.ts';
import type { ActionRequest } from '../../recipes/lab.ts';
import type { Step, StepOf } from '../../steps/step.ts';
import { mainDatabase, type RecipeFile } from '../format/recipe-file.ts';
import { mainIn } from './members.ts';
import { whileHeld } from './hold-writes.ts';

/**
 * The steps of an action that `repairs: old primary`. Where a person promotes, a node that is away is woken for them,
 * and stays disconnected until it reports that it no longer leads.
 * @param planFor the action itself, and the guard in front of it
 */
export function withComeback(
  file: RecipeFile,
  asked: ActionRequest,
  planFor: (asked: ActionRequest) => { readonly guard: readonly GuardStep[]; readonly steps: readonly Step[] },
): readonly Step[] {
  const view = viewOf(asked);
  const node = asked.node ?? '';
  const { promote, service } = mainDatabase(file);
  const isStopped = service !== null && replicaOn(mainIn(file, view), node)?.kind === 'stopped';
  const away = promote === null ? null : apart({ ...asked, node }, [mainIn(file, view)], { isDown: isStopped });
  const running = away === null ? asked : { ...asked, view: awake(view, node) };
  const { guard, steps } = planFor(running);
  if (away === null) return whileHeld(file, running, [...guard, ...steps]);
  const until = (id: string, title: string, isMet: (seen: LabView) => boolean): StepOf<'wait'> => ({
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
  // The role of a node that was never seen running only shows once it is awake. A follower of the primary has nothing
  // of its own.
  let isFollower = false;
  const tells = (seen: LabView) => {
    const main = mainIn(file, seen);
    const own = replicaOn(main, node);
    isFollower = main !== undefined && own?.leads === false && tallyOf(main).leaders.includes(own.sync?.node ?? '');
    return own?.role ?? '';
  };
  const unlessFollower = (step: GuardStep): GuardStep => ({
    ...step,
    run: async (operator, task) => (isFollower ? `${node} was not a primary.` : step.run(operator, task)),
  });
  return [
    ...away.wake,
    ...(isStopped
      ? [
          commandsStep('service', `Start ${service}`, [[on(node, 'systemctl', 'start', service)]], {
            undo: [on(node, 'systemctl', 'stop', service)],
            undoAtOnce: true,
          }),
        ]
      : []),
    {
      ...until('awake', `Wait until the server of ${node} responds`, (seen) => responds(mainIn(file, seen), node)),
      tells,
    },
    ...whileHeld(file, running, [...guard.map(unlessFollower), ...steps]),
    until(
      'demoted',
      `Wait until ${node} takes no writes`,
      (seen) => replicaOn(mainIn(file, seen), node)?.leads === false,
    ),
    away.reconnect,
  ];
}

/**
 * The lab as it is once the node runs, for the plan of the steps after that. Its servers count as primaries, since they
 * may be.
 */
function awake(view: LabView, node: string): LabView {
  const leading = { kind: 'active', answers: true, leads: true, cut: true } as const;
  return {
    ...view,
    nodes: view.nodes.map((one) => (one.name === node ? { ...one, state: 'running', cut: true } : one)),
    databases: view.databases.map((database) => ({
      ...database,
      replicas: database.replicas.map((one) =>
        one.node === node && !hasVotes(database) ? { ...one, ...leading } : one,
      ),
    })),
  };
}
