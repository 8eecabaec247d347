import { LabError } from '../../../shared/errors.ts';
import { labelKeys } from '../../engines/labels.ts';
import { buildForming, listOpenSteps, type FormingState, listArrivingNodes } from '../forming/forming-view.ts';
import { markAsFormed, readFormingState } from '../forming/forming-watch.ts';
import { isGuidedStep, listCommands, type GuidedCommands } from '../forming/paused-plan.ts';
import { commandsStep } from '../recipes/commands.ts';
import { requireView } from '../recipes/lab-objects.ts';
import type { NodeCommand, Step } from '../steps/step.ts';
import type { RunsDeps } from './deps.ts';
import { readLab } from './read-lab.ts';
import { refuseAnyCut } from './refuse-cuts.ts';
import type { RunPlan } from './run-plan.ts';
import { omitKeys } from '../../../shared/omit-keys.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { Forming } from '../../../shared/model/forming.ts';

/**
 * Returns the steps of a join that come before the first one that a user would type, and marks the node they create.
 */
export function pauseBeforeJoin(steps: readonly Step[]): readonly Step[] {
  const guidedIndex = steps.findIndex(isGuidedStep);
  return steps.slice(0, guidedIndex === -1 ? undefined : guidedIndex).map((step) => {
    if (step.kind !== 'nodes') return step;
    return {
      ...step,
      nodes: step.nodes.map((node) => ({ ...node, labels: { ...node.labels, [labelKeys.isJoinedByHand]: 'yes' } })),
    };
  });
}

/**
 * Plans `quorate finish --form`: the rest of the paused plan, without the steps whose result exists. Returns null if
 * the lab has no such plan.
 * @throws LabError 'input/invalid' if the user must first start, repair or erase a node, 'lab/busy' while the
 *   command of a step is running, 'source/silent' if Quorate cannot see a node
 */
export async function planRestOfForming(deps: RunsDeps, lab: string): Promise<RunPlan | null> {
  const read = async () => {
    const context = await readLab(deps, lab);
    const watched = { ...context, view: requireView(context) };
    const state = await readFormingState(deps.engine, watched);
    if (state !== null) refuseAnyCut(lab, watched.resources, 'The cluster cannot be formed');
    return state && { watched, nodes: state.plan.nodes, steps: buildRemainingSteps(state, watched.view) };
  };
  const rest = await read();
  if (rest === null) return null;
  return {
    kind: 'finish',
    lab,
    title: `Form ${lab}`,
    steps: rest.steps,
    replan: async () => (await read())?.steps ?? [],
    onDone: () => markAsFormed(deps.engine, rest.watched, rest.nodes),
    closeTerminals: () => 0,
  };
}

function buildRemainingSteps(state: FormingState, view: LabView): readonly Step[] {
  const { plan, progress } = state;
  const [busyNode] = progress.busyNodes;
  // Its unfinished work would be taken for the remains of a failed attempt, and be removed.
  if (busyNode !== undefined)
    throw new LabError('lab/busy', `The command of a step is still running on ${busyNode}.`, {
      fix: 'Wait until it has ended, or interrupt it.',
    });
  const forming = buildForming(state, view);
  const openSteps = listOpenSteps(state, view);
  const wasAttempted = ({ id, subject }: GuidedCommands) =>
    progress.passedProbes.has(id) ||
    forming?.nodes.some(({ node, state: way }) => node === subject && (way === 'refused' || way === 'joining')) ===
      true;
  const attemptedSteps = openSteps.filter((step) => step.cleanUp !== undefined && wasAttempted(step));
  if (forming !== null) refuseUnlessPlanHelps(forming, openSteps);
  const cleanUpSteps = attemptedSteps.map(({ id, subject, cleanUp = [], explainFailure }) =>
    commandsStep(`clean-up:${id}`, `Remove what the last attempt of ${subject} has left`, [cleanUp], {
      timeout: 120_000,
      ...(explainFailure && { explainFailure }),
    }),
  );
  // A clean-up takes the node's token with it, but not the results of another product's steps.
  const isRepeated = ({ subject, readToken }: GuidedCommands) =>
    readToken !== undefined && attemptedSteps.some((step) => step.subject === subject);
  const leftSteps = plan.guide.filter((step) => openSteps.includes(step) || isRepeated(step));
  const knownValues = listCommands(plan.steps).flatMap(({ capture }) => {
    const value = progress.values.get(capture?.name ?? '');
    return capture === undefined || value === undefined ? [] : [{ capture, value }];
  });
  // The recipe's own waits do not expect what a user may have done, such as creating a second cluster.
  const lastStep: Step = {
    kind: 'wait',
    id: 'all-members',
    title: 'Wait until every node is a member',
    timeout: 30_000,
    unmet: (current) => {
      const [node] = listArrivingNodes(plan, current);
      return node === undefined ? null : `${node} is not a working member`;
    },
    exportedCommands: [],
  };
  return [...cleanUpSteps, ...withoutDoneSteps(plan.steps, leftSteps), lastStep].map((step) => ({
    ...step,
    knownValues,
  }));
}

/** A node that the card would reset gets another attempt, as long as it has a step left and no cluster of its own. */
function refuseUnlessPlanHelps({ next, mistake, nodes }: Forming, openSteps: readonly GuidedCommands[]): void {
  const canTryAgain =
    nodes.every(({ state }) => state !== 'own-cluster') && openSteps.some(({ subject }) => subject === next.subject);
  if (next.kind === 'step' || next.kind === 'wait' || (next.kind === 'reset' && canTryAgain)) return;
  const cause = mistake === undefined ? next.explanation : `${mistake.title}. ${mistake.meaning ?? ''}`.trim();
  throw new LabError('input/invalid', cause, {
    field: 'lab',
    fix: `${next.title} first: \`${next.command}\`${next.kind === 'repair' ? ` on ${next.node}` : ''}`,
  });
}

function withoutDoneSteps(steps: readonly Step[], leftSteps: readonly GuidedCommands[]): readonly Step[] {
  const isLeft = ({ guide }: NodeCommand) => guide === undefined || leftSteps.some(({ id }) => id === guide.id);
  return steps.flatMap((step): readonly Step[] => {
    if (step.kind !== 'commands') return [step];
    const chains = step.chains.map((chain) => chain.filter(isLeft)).filter((chain) => chain.length > 0);
    // The step that it would run beside may be done, and an undo must not remove what the user has built.
    const sequential = omitKeys(step, 'runsWithPrevious', 'runsAsEachNodeStarts', 'undo');
    return chains.length === 0 ? [] : [{ ...sequential, chains }];
  });
}
