import type { LabView } from '../../../shared/model/lab.ts';
import { compareNames } from '../../../shared/text/name-order.ts';
import { formParameter, hasJoined, hasOwnServer } from '../recipes/by-hand.ts';
import type { LabContext } from '../recipes/lab.ts';
import type { Recipe } from '../recipes/recipe.ts';
import type { GuideStep } from '../steps/guide.ts';
import type { NodeCommand, Step, StepOf } from '../steps/step.ts';

/** A step of the guide, with its commands. */
export interface GuidedCommands extends GuideStep {
  /** The node on which the commands run. */
  readonly node: string;
  readonly commands: readonly NodeCommand[];
  readonly explainFailure: StepOf<'commands'>['explainFailure'];
}

/** What is left of a deploy, or of the addition of a node, that has stopped before its first guided step. */
export interface PausedPlan {
  readonly isAddition: boolean;
  /** The node that creates the cluster, or else one that has it. */
  readonly founder: string;
  /** The nodes that the plan makes members. */
  readonly nodes: readonly string[];
  readonly steps: readonly Step[];
  /** The guided steps, grouped by their result. */
  readonly guide: readonly GuidedCommands[];
}

/** A running lab, with the nodes that have not been seen to complete their setup. */
export interface UnformedLab extends LabContext {
  readonly recipe: Recipe;
  readonly view: LabView;
  readonly pendingNodes: readonly string[];
}

/** Whether a step has commands that the user would type. */
export const isGuidedStep = (step: Step): boolean => listCommands([step]).some(({ guide }) => guide !== undefined);

/** Lists the commands of all steps, in the order of the plan. */
export const listCommands = (steps: readonly Step[]): readonly NodeCommand[] =>
  steps.flatMap((step) => (step.kind === 'commands' ? step.chains.flat() : []));

/**
 * Returns the recipe's own plan for the pending nodes, as if none of its guided steps had run. The plan follows the
 * user: it begins with the node that has created the cluster, and continues with those that have come furthest.
 * @param knownFounder null if no node has begun to create the cluster
 * @throws LabError if the recipe refuses to add a node now
 */
export function planPaused(lab: UnformedLab, knownFounder: string | null): PausedPlan {
  const { recipe, view, pendingNodes, request } = lab;
  const allNodes = view.nodes.filter(({ auxiliary }) => auxiliary === undefined).map(({ name }) => name);
  const founder = knownFounder ?? allNodes[0] ?? '';
  const rank = (node: string) => (node === founder ? 0 : hasJoined(view, node) ? 1 : hasBegun(view, node) ? 2 : 3);
  const ordered = pendingNodes.toSorted((a, b) => rank(a) - rank(b) || compareNames(a, b));
  const isAddition = pendingNodes.length < allNodes.length;
  const nodes = isAddition ? ordered.slice(0, 1) : ordered;
  const context = { ...lab, byHand: { nodes, view } };
  const newLab = { ...context, resources: { ...lab.resources, nodes: [] }, view: null };
  const formingRequest = { ...request, settings: { ...request.settings, [formParameter.key]: true } };
  const allSteps = isAddition
    ? recipe.planAddMember({ ...context, ...withoutNodes(lab, pendingNodes), node: nodes[0] ?? '' })
    : recipe.planDeploy({ ...newLab, request: formingRequest });
  const doneIds = isAddition ? [] : recipe.planDeploy(newLab).map(({ id }) => id);
  const firstGuidedIndex = allSteps.findIndex(isGuidedStep);
  const readsValue = (step: Step) => listCommands([step]).some(({ capture }) => capture !== undefined);
  const steps = allSteps.filter(
    (step, index) => !doneIds.includes(step.id) && (index >= firstGuidedIndex || readsValue(step)),
  );
  return { isAddition, founder, nodes, steps, guide: listGuidedCommands(steps) };
}

/** Whether a node has a server, or another node's server lists it. */
export const hasBegun = ({ databases }: LabView, node: string): boolean =>
  databases
    .flatMap(({ replicas }) => replicas)
    .some((one) => (one.node === node && hasOwnServer(one)) || one.servers.some((server) => server.node === node));

/** Returns a lab as it was before these nodes were added. */
function withoutNodes(
  { resources, view }: UnformedLab,
  names: readonly string[],
): Pick<LabContext, 'resources' | 'view'> {
  const isOther = ({ node }: { readonly node: string | null }) => !names.includes(node ?? '');
  const databases = view.databases.map((database) => ({
    ...database,
    replicas: database.replicas.filter(isOther).map((one) => ({ ...one, servers: one.servers.filter(isOther) })),
  }));
  return {
    resources: { ...resources, nodes: resources.nodes.filter(isOther) },
    view: {
      ...view,
      nodes: view.nodes.filter(({ name }) => !names.includes(name)),
      members: view.members.filter(({ node, name }) => !names.includes(node ?? name)),
      databases,
    },
  };
}

function listGuidedCommands(steps: readonly Step[]): readonly GuidedCommands[] {
  const byId = new Map<string, GuidedCommands>();
  for (const step of steps) {
    if (step.kind !== 'commands') continue;
    for (const command of step.chains.flat()) {
      const { guide, node } = command;
      if (guide === undefined) continue;
      const commands = [...(byId.get(guide.id)?.commands ?? []), command];
      byId.set(guide.id, { ...guide, node, commands, explainFailure: step.explainFailure });
    }
  }
  const all = [...byId.values()];
  return [...new Set(all.map(({ result }) => result))].flatMap((result) => all.filter((one) => one.result === result));
}
