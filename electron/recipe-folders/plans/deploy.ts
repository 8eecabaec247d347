import { LabError } from '../../../shared/errors.ts';
import { listed } from '../../../shared/text/sentences.ts';
import { quoted } from '../../../shared/verdict/remedy.ts';
import { commandsStep } from '../../recipes/commands.ts';
import { imageAndNetworkSteps, nodesStep, placeOf, requestedNodes } from '../../recipes/lab-objects.ts';
import type { Lab } from '../../recipes/recipe.ts';
import type { NodeCommand, Step, StepOf } from '../../steps/step.ts';
import type { RecipeFile } from '../format/recipe-file.ts';
import { FileSteps } from './file-steps.ts';
import { membersIn, withMember, type Members } from './members.ts';
import { forms, installStep, mark, nodeKind, unmark } from './nodes.ts';
import { refuseJoin } from './guards.ts';
import { discardSteps } from './remove.ts';
import { joinedStep } from './waits.ts';

/**
 * Deploys a lab, or finishes one. Without a marked node, the founders go on where they were: they remember the steps that have succeeded, and
 * nothing is erased. Otherwise the cluster exists, and each node without the mark leaves it, is created anew, and joins.
 * @param image see `Recipe.image`
 * @throws LabError 'input/invalid' if that could lose data, or cannot make a node a member
 */
export function deploySteps(file: RecipeFile, lab: Lab, image: string): readonly Step[] {
  const { request, subnets, found, view } = lab;
  const nodes = requestedNodes(request, found);
  const hasRun = (node: string) => found.nodes.some((one) => one.node === node && one.state !== 'created');
  // A node that does not say whether it has the mark counts as marked, so that it is never erased.
  const open = nodes.filter((node) => !hasRun(node) || view?.nodes.some((one) => one.name === node && one.unfinished));
  const start = imageAndNetworkSteps(request, subnets, image, nodeKind(file, lab));
  const plan = new Growth(file, lab);
  if (!forms(request)) return [...start, plan.start(nodes), ...plan.prepare(nodes, founding(nodes))];
  // Without `join`, a node can only be a founder. Those without the mark have run all steps, or are about to.
  if (open.length === nodes.length || (open.length > 0 && file.join.length === 0)) {
    const founders = file.founders === 'all' ? nodes : nodes.slice(0, 1);
    return [
      ...start,
      plan.start(nodes),
      ...plan.prepare(nodes, founding(nodes)),
      ...plan.bootstrap(founders),
      ...plan.join(nodes.slice(founders.length), founding(founders)),
    ];
  }
  refuseRemoved(lab, open);
  const members = membersIn(file, view);
  return [
    ...start,
    ...discardSteps(file, lab, open.filter(hasRun)),
    plan.start(nodes, open, members),
    ...plan.prepare(open, { ...members, all: nodes }),
    ...plan.join(open, members, true),
    joinedStep('healthy', nodes, { before: null, size: nodes.length }),
  ];
}

/** @throws LabError 'input/invalid' if the cluster cannot take a member now */
export function addSteps(file: RecipeFile, lab: Lab & { readonly node: string }): readonly Step[] {
  const plan = new Growth(file, lab);
  const nodes = [lab.node];
  if (!forms(lab.request)) {
    const all = [...lab.found.nodes.map(({ node }) => node), lab.node].toSorted();
    return [plan.start(nodes), ...plan.prepare(nodes, founding(all))];
  }
  refuseJoin(lab);
  const members = membersIn(file, lab.view);
  return [
    plan.start(nodes, nodes, members),
    ...plan.prepare(nodes, withMember(members, lab.node)),
    ...plan.join(nodes, members, true),
  ];
}

/** Until there is a cluster, the first node counts as its leader. */
const founding = (nodes: readonly string[]): Members => ({ all: nodes, usable: nodes, leader: nodes[0] ?? null });

function refuseRemoved({ request, view }: Lab, open: readonly string[]): void {
  const removed = view?.nodes.find(({ name, outside }) => outside === true && !open.includes(name));
  if (removed === undefined) return;
  const [remove, add] = [{ do: 'remove-member', node: removed.name }, { do: 'add-member' }] as const;
  throw new LabError('input/invalid', `${removed.name} was a member, and cannot join again with its old data.`, {
    field: 'lab',
    fix: `Replace it: ${quoted(request.name, remove)}, then ${quoted(request.name, add)}`,
  });
}

/** The parts of one plan that adds nodes. */
class Growth {
  readonly #steps: FileSteps;

  constructor(
    private readonly file: RecipeFile,
    private readonly lab: Lab,
  ) {
    this.#steps = new FileSteps(lab);
  }

  /** @param joining the nodes that `members` have to forget after a cancel */
  start(nodes: readonly string[], joining: readonly string[] = [], members?: Members): Step {
    const { file, lab } = this;
    const places = nodes.map((node) => placeOf(node, lab.subnets));
    const step = nodesStep(lab.request, places, nodeKind(file, lab));
    if (step.kind !== 'nodes' || members === undefined) return step;
    return { ...step, afterUndo: joining.flatMap((node) => this.#commands('forget', node, members)) };
  }

  prepare(nodes: readonly string[], members: Members): readonly Step[] {
    if (nodes.length === 0) return [];
    const steps = this.#steps.of({ id: 'prepare', steps: this.file.prepare, nodes, members, once: 'prepare' });
    return [installStep(this.file, nodes), ...steps];
  }

  bootstrap(nodes: readonly string[]): readonly Step[] {
    const { bootstrap: steps } = this.file;
    return [
      ...this.#steps.branch().of({ id: 'bootstrap', steps, nodes, members: founding(nodes), once: 'bootstrap' }),
      markStep('mark', nodes),
      joinedStep('formed', nodes, { before: null, size: nodes.length }),
    ];
  }

  /** One node after the other. @param leavesOnUndo the other members stay after a cancel, so these have to leave properly */
  join(nodes: readonly string[], before: Members, leavesOnUndo = false): readonly Step[] {
    return nodes.flatMap((node, index) => {
      const joined = nodes.slice(0, index + 1);
      const members = joined.reduce(withMember, before);
      const id = `join:${node}`;
      const [first, ...rest] = this.#steps
        .branch()
        .of({ id, steps: this.file.join, nodes: [node], members, label: node });
      const undo = leavesOnUndo ? [unmark(node), ...this.#commands('leave', node, members)] : [];
      const waitedFor = leavesOnUndo ? joined : members.all;
      return [
        ...(first === undefined ? [] : [leavesOnUndo ? { ...first, undo, nothingToUndo: () => false } : first]),
        ...rest,
        markStep(`mark:${node}`, [node]),
        {
          ...joinedStep(`joined:${node}`, waitedFor, { before: this.lab.view, size: members.all.length }),
          title: `Wait until ${node} is a working member`,
        },
      ];
    });
  }

  #commands(id: 'leave' | 'forget', node: string, members: Members): readonly NodeCommand[] {
    const steps = new FileSteps(this.lab).of({
      id,
      steps: this.file[id],
      nodes: [node],
      members,
      isAway: id === 'forget',
    });
    return steps.flatMap(({ chains }) => chains.flat());
  }
}

const markStep = (id: string, nodes: readonly string[]): StepOf<'commands'> =>
  commandsStep(
    id,
    `Mark ${nodes.length > 3 ? 'the nodes' : listed(nodes)} as set up`,
    nodes.map((node) => [mark(node)]),
  );
