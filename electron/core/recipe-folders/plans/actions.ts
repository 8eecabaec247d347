import { LabError } from '../../../../shared/errors.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { tallyOf } from '../../../../shared/verdict/quorum.ts';
import { quoted } from '../../../../shared/verdict/remedy.ts';
import { beyondCut, leaveSteps } from '../../recipes/across-cuts.ts';
import { commandsStep, on } from '../../recipes/commands.ts';
import { viewOf } from '../../recipes/lab-objects.ts';
import { forceParameter } from '../../recipes/losses.ts';
import { replicaOn } from '../../recipes/promote-by-hand.ts';
import type { ActionRequest } from '../../recipes/lab.ts';
import { nodeAction, type RecipeAction } from '../../recipes/recipe.ts';
import type { Step, StepOf } from '../../steps/step.ts';
import {
  effectOf,
  mainDatabase,
  startServicesId,
  type FileAction,
  type FileDatabase,
  type RecipeFile,
} from '../format/recipe-file.ts';
import { withComeback } from './come-back.ts';
import { digestOf } from './copies.ts';
import { FileSteps } from './file-steps.ts';
import { actionGuard, startGuard } from './guarded.ts';
import { mainIn, membersIn, withMember, type Members } from './members.ts';
import { canStartLose } from './on-disk.ts';
import { refuseOlderCopy } from './refusals.ts';
import { crashWatch, roleStep } from './waits.ts';
import { lacksHold, stopClientsFirst } from './hold-writes.ts';

/** The recipe's own actions, and one that starts the services of a node. */
export function actionsOf(file: RecipeFile): readonly RecipeAction[] {
  return [
    ...file.actions.map((action) => actionOf(file, action)),
    ...(file.services.length === 0 ? [] : [startServices(file)]),
  ];
}

function actionOf(file: RecipeFile, action: FileAction): RecipeAction {
  const { id, title, help, group, whichNode, settings, needs, loses, repairs } = action;
  const isGuarded =
    effectOf(file, action) !== 'none' || repairs === 'quorum' || (repairs === 'server' && canStartLose(file));
  const canForce = isGuarded && settings.every(({ key }) => key !== forceParameter.key);
  const isUnheld = repairs === 'old primary' && lacksHold(file);
  return {
    info: {
      id,
      title,
      help,
      group,
      on: action.on,
      parameters: canForce ? [...settings, forceParameter] : settings,
      ...(whichNode === null ? {} : { whichNode }),
      ...(loses === null ? {} : { loses }),
      ...(isUnheld && { warns: true }),
      ...(repairs === null ? {} : { repairs }),
      ...(file.databases.some(({ promote }) => promote === id) ? { promotes: { ends: [], also: help } } : {}),
    },
    ...(needs === null ? {} : { needs }),
    ...(action.onlyReads ? { onlyReads: true } : {}),
    ...(isUnheld && { caution: ({ node }) => stopClientsFirst(node ?? '') }),
    plan: (asked) => planOf(file, action, asked),
  };
}

function planOf(file: RecipeFile, action: FileAction, asked: ActionRequest): readonly Step[] {
  const node = asked.node ?? '';
  const promoted = file.databases.find(({ promote }) => promote === action.id);
  const guard = actionGuard(file, action, asked);
  if (promoted !== undefined)
    return [...guard, ...promotionSteps(file, action, asked, promoted), roleStep(promoted, node, 'leader')];
  if (action.repairs === 'quorum') refuseOlderCopy(action, asked);
  const start = action.repairs === 'server' ? startGuard(file, action.id, asked) : [];
  if (action.repairs !== 'old primary') return [...guard, ...start, ...actionSteps(file, action, asked)];
  // An old primary that is away can be compared once it is awake. Without a digest, it is not woken only to be refused.
  const isComparable = digestOf(file) !== undefined;
  const steps = withComeback(file, asked, (awake) => ({
    guard: isComparable ? actionGuard(file, action, awake) : [],
    steps: actionSteps(file, action, awake),
  }));
  return [...(isComparable ? [] : guard), ...steps, roleStep(mainDatabase(file), node, 'follower')];
}

/** As in the built-in recipes, a promotion leaves the servers beyond a partition as they are. */
function promotionSteps(
  file: RecipeFile,
  action: FileAction,
  asked: ActionRequest,
  { id }: FileDatabase,
): readonly Step[] {
  const view = viewOf(asked);
  const node = asked.node ?? '';
  const far = beyondCut(view, node);
  const database = view.databases.find((one) => one.id === id);
  const active = database === undefined ? [] : tallyOf(database).leaders.filter((one) => far.includes(one));
  return [...leaveSteps(node, far, active), ...actionSteps(file, action, asked, { without: far })];
}

/**
 * @param leader instead of the one that is observed
 * @param without nodes that `others`, `all` and `peer` leave out
 * @throws LabError 'input/invalid' if a node that it needs does not run
 */
export function actionSteps(
  file: RecipeFile,
  action: FileAction,
  asked: ActionRequest,
  { leader, without = [] }: { readonly leader?: string; readonly without?: readonly string[] } = {},
): readonly StepOf<'commands'>[] {
  const view = viewOf(asked);
  const all = membersIn(file, view);
  const present = { ...all, usable: all.usable.filter((one) => !without.includes(one)) };
  const node = asked.node ?? present.usable[0] ?? view.nodes.find(({ state }) => state === 'running')?.name;
  if (node === undefined) throw new LabError('input/invalid', 'No node is running.', { field: 'lab' });
  const isAway = view.nodes.every(({ name, state }) => name !== node || state !== 'running');
  if (isAway && action.steps.some((step) => step.on === 'node')) refuseAway(view, node);
  const members: Members = {
    ...(isAway ? present : withMember(present, node)),
    leader: leader ?? (action.repairs === 'old primary' ? rivalOf(file, view, node) : present.leader),
  };
  const { id, steps } = action;
  const handsOver = effectOf(file, action).startsWith('promotes');
  return new FileSteps(asked).of({ id, steps, nodes: [node], members, settings: asked.settings, isAway, handsOver });
}

/** The primary that an old one is to follow. In a split, the lab has no single leader. */
function rivalOf(file: RecipeFile, view: LabView, node: string): string {
  const main = mainIn(file, view);
  const [rival, another] = (main === undefined ? [] : tallyOf(main).leaders).filter((one) => one !== node);
  if (rival !== undefined && another === undefined) return rival;
  const why = rival === undefined ? 'no other node takes writes' : `both ${rival} and ${another} take writes`;
  throw new LabError('input/invalid', `${node} cannot follow, because ${why}.`, { field: 'node' });
}

function refuseAway({ name, nodes }: LabView, node: string): never {
  const isPaused = nodes.some((one) => one.name === node && one.state === 'paused');
  throw new LabError('input/invalid', `${node} is not running.`, {
    field: 'node',
    fix: quoted(name, { do: isPaused ? 'resume' : 'start', nodes: [node] }),
  });
}

function startServices(file: RecipeFile): RecipeAction {
  const inState = (view: LabView | null, node: string, kind: 'stopped' | 'unknown') =>
    file.databases.filter(
      ({ id }) =>
        replicaOn(
          view?.databases.find((one) => one.id === id),
          node,
        )?.kind === kind,
    );
  return nodeAction({
    info: {
      id: startServicesId,
      title: 'Start the services',
      help: 'Starts the stopped services of this node, and restarts one whose server does not respond.',
      group: 'Services',
      parameters: canStartLose(file) ? [forceParameter] : [],
      ...(file.actions.some(({ repairs }) => repairs === 'server') ? {} : { repairs: 'server' }),
    },
    hasNothingToDo: ({ view, node }) =>
      inState(view, node, 'stopped').length + inState(view, node, 'unknown').length === 0,
    plan: (asked): readonly Step[] => {
      const { node } = asked;
      const view = viewOf(asked);
      if (view.nodes.every(({ name, state }) => name !== node || state !== 'running')) refuseAway(view, node);
      const [stopped, silent] = [inState(view, node, 'stopped'), inState(view, node, 'unknown')];
      const commands = [
        ...silent.flatMap(({ service }) => (service === null ? [] : [on(node, 'systemctl', 'restart', service)])),
        ...stopped.flatMap(({ service }) =>
          service === null ? [] : [on(node, 'systemctl', 'enable', '--now', service)],
        ),
        on(node, 'systemctl', 'default'),
      ];
      const ids = [...stopped, ...silent].map(({ id }) => id);
      const refuseCrashing = crashWatch([node], ['node/removed', 'replica/lost']);
      const unmet = (now: LabView) => {
        refuseCrashing(now);
        const down = now.databases.find((one) => ids.includes(one.id) && replicaOn(one, node)?.answers !== true);
        return down === undefined ? null : `${down.short}: ${replicaOn(down, node)?.status ?? 'no response yet'}`;
      };
      return [
        ...startGuard(file, startServicesId, asked),
        commandsStep('start', `Start the services of ${node}`, [commands]),
        { kind: 'wait', id: 'responds', title: 'Wait until its servers respond', timeout: 60_000, unmet, script: [] },
      ];
    },
  });
}
