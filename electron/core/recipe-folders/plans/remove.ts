import { LabError } from '../../../../shared/errors.ts';
import { hasVotes, type DatabaseView } from '../../../../shared/model/database.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { listed } from '../../../../shared/text/sentences.ts';
import { tallyOf } from '../../../../shared/verdict/quorum.ts';
import { commandsStep } from '../../recipes/commands.ts';
import { viewOf } from '../../recipes/lab-objects.ts';
import { replicaOn } from '../../recipes/promote-by-hand.ts';
import type { Lab } from '../../recipes/lab.ts';
import type { Step, StepOf } from '../../steps/step.ts';
import type { RecipeFile } from '../format/recipe-file.ts';
import { addressOf, mentions } from '../run-script.ts';
import { FileSteps, laterLeader } from './file-steps.ts';
import { refuseRemoval, isOnlyPrimary, type Removal } from './refusals.ts';
import { removalGuard } from './guarded.ts';
import { leaderIn, membersIn, withMember, withoutMember } from './members.ts';
import { forms, mark, unmark } from './nodes.ts';
import { awaitedMembers, formTimeout, missingIn } from './waits.ts';
import { isPutOut } from '../../recipes/removal.ts';

/** @throws LabError 'input/invalid' if the cluster could not go on without the node */
export function removeSteps(file: RecipeFile, lab: Removal): readonly Step[] {
  const { node, request, found } = lab;
  if (found.nodes.every((one) => one.node === node))
    throw new LabError('input/invalid', `${node} is the only node.`, {
      field: 'node',
      fix: `Destroy ${request.name} instead.`,
    });
  if (isUntouched(lab, node)) return [removal(node)];
  refuseRemoval(file, lab);
  const plan = new Departure(file, lab, [node]);
  // Without the mark, `finish` replaces a node whose removal was interrupted.
  const unmarking = commandsStep(`unmark:${node}`, `Mark ${node} as leaving`, [[unmark(node)]], {
    undo: [mark(node)],
    undoAtOnce: true,
  });
  const isMarked = forms(request) && viewOf(lab).nodes.some(({ name, unfinished }) => name === node && !unfinished);
  return [
    // Those with votes are guarded alike in every recipe (`recipes/guard/foreign-voter.ts`).
    ...removalGuard(
      file,
      lab,
      viewOf(lab).databases.filter((one) => !hasVotes(one)),
    ),
    ...(isMarked && !plan.isAway(node) ? [unmarking] : []),
    ...plan.before(),
    removal(node),
    ...plan.after(),
  ];
}

/**
 * Takes half-joined nodes out of the cluster: the steps before and after their containers are replaced.
 * @throws LabError 'input/invalid' as {@link removeSteps} without `force`
 */
export function discardSteps(
  file: RecipeFile,
  lab: Lab,
  nodes: readonly string[],
): Readonly<Record<'before' | 'after', readonly Step[]>> {
  if (nodes.length === 0) return { before: [], after: [] };
  const removals = nodes.map((node) => ({ ...lab, node, force: false }));
  for (const one of removals) refuseRemoval(file, one);
  const guards = removals.flatMap((one) => removalGuard(file, one, viewOf(lab).databases));
  const plan = new Departure(file, { ...lab, force: false }, nodes);
  return { before: [...guards, ...plan.before()], after: plan.after() };
}

/** Only the recipe's `leave` for a node. */
export const leaveSteps = (file: RecipeFile, lab: Removal): readonly Step[] =>
  new Departure(file, lab, [lab.node]).leave(lab.node);

/** `$force` for the steps of `leave`, unless the recipe has a setting of that name. */
export const leaveSettings = ({ settings }: RecipeFile, force: boolean): { readonly force?: boolean } =>
  settings.some(({ key }) => key === 'force') ? {} : { force };

/** Whether a node was never started, or no cluster was formed at all. */
function isUntouched({ found, view }: Lab, node: string): boolean {
  if (found.nodes.some((one) => one.node === node && one.state === 'created')) return true;
  const copies = view?.databases.flatMap(({ replicas }) => replicas) ?? [];
  return copies.length > 0 && copies.every(({ kind }) => kind === 'none');
}

const removal = (node: string): Step => ({
  kind: 'remove-nodes',
  id: `remove:${node}`,
  title: `Remove ${node}`,
  timeout: 60_000,
  nodes: [node],
});

const waitStep = (id: string, title: string, unmet: StepOf<'wait'>['unmet']): StepOf<'wait'> => ({
  kind: 'wait',
  id,
  title,
  timeout: formTimeout,
  unmet,
  script: [],
});

/** The plan by which nodes leave the cluster. */
class Departure {
  readonly #steps: FileSteps;
  readonly #view: LabView;

  constructor(
    private readonly file: RecipeFile,
    private readonly lab: Omit<Removal, 'node'>,
    private readonly nodes: readonly string[],
  ) {
    this.#steps = new FileSteps(lab);
    this.#view = viewOf(lab);
  }

  /** While their containers still exist. */
  before(): readonly Step[] {
    return this.nodes.flatMap((node) => [...this.leave(node), ...this.#handOver(node)]);
  }

  after(): readonly Step[] {
    const { nodes } = this;
    return [
      ...this.#forget(),
      waitStep('left', `Wait until the others work without ${listed(nodes)}`, (view) => this.#missing(view)),
    ];
  }

  /** A node that is put out is only asked if it has to hand over. */
  isAway(node: string): boolean {
    const own = this.#view.nodes.find(({ name }) => name === node);
    if (own?.state !== 'running' || own.cut) return true;
    const handsOver = (one: DatabaseView) => isOnlyPrimary(one, node) && replicaOn(one, node)?.cutFrom === undefined;
    return isPutOut({ ...this.lab, node }) && !this.#view.databases.some(handsOver);
  }

  leave(node: string): readonly Step[] {
    const members = withMember(membersIn(this.file, this.#view), node);
    const { leave: steps } = this.file;
    return this.#steps.of({
      id: `leave:${node}`,
      steps,
      nodes: [node],
      members,
      label: node,
      settings: leaveSettings(this.file, this.lab.force),
      isAway: this.isAway(node),
      handsOver: this.#view.databases.some((database) => isOnlyPrimary(database, node)),
    });
  }

  /** The container stays until another node has the writes, whatever `leave` has done. */
  #handOver(node: string): readonly Step[] {
    return this.#view.databases
      .filter((database) => isOnlyPrimary(database, node))
      .map(({ id, short, traits: { words } }) =>
        waitStep(`successor:${id}`, `Wait until another node is the ${words.leader} of ${short}`, ({ databases }) => {
          const leaders = databases.flatMap((one) => (one.id === id ? tallyOf(one).leaders : []));
          if (leaders.some((one) => one !== node)) return null;
          return leaders.length === 0 ? `${short} has no ${words.leader}` : `${node} has not handed over`;
        }),
      );
  }

  #forget(): readonly Step[] {
    const { file, nodes, lab } = this;
    const members = nodes.reduce(withoutMember, membersIn(file, this.#view));
    const needsLeader = file.forget.some(
      ({ on, run }) => on === 'leader' || mentions(run, 'leader') || mentions(run, 'leaderAddress'),
    );
    const isLeaderLater = needsLeader && members.leader === null;
    const elected: Step = {
      ...waitStep('new-leader', 'Wait for a leader', (view) =>
        leaderIn(file, view) === null ? 'there is none' : null,
      ),
      captures: (view) => {
        const leader = leaderIn(file, view) ?? '';
        return { [laterLeader.leader]: leader, [laterLeader.leaderAddress]: addressOf(leader, lab.subnets) };
      },
    };
    const part = { steps: file.forget, members, isAway: true, isLeaderLater };
    return [
      ...(isLeaderLater ? [elected] : []),
      ...nodes.flatMap((node) => this.#steps.of({ ...part, id: `forget:${node}`, nodes: [node], label: node })),
    ];
  }

  /** A database that did not work before is not waited for. */
  #missing({ databases }: LabView): string | null {
    const worked = this.#view.databases.filter((one) => tallyOf(one).state === 'quorum');
    for (const { id } of worked) {
      const now = databases.find((one) => one.id === id);
      if (now === undefined) return 'no response yet';
      const staying = awaitedMembers(this.#view, id).filter((node) => !this.nodes.includes(node));
      const missing = missingIn(now, staying, this.nodes);
      if (missing !== null) return missing;
    }
    return null;
  }
}
