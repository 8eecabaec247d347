import { LabError } from '../../../shared/errors.ts';
import { actionTitle, bringBackTitle } from '../../../shared/text/action-title.ts';
import { bringBack } from '../../../shared/verdict/second-primary.ts';
import { memberActions } from '../../../shared/model/member-actions.ts';
import type { FollowUp, LabRequest, NextAction } from '../../../shared/model/request.ts';
import type { Step } from '../steps/step.ts';
import type { RunsDeps } from './deps.ts';
import { destroySteps } from './destroy-steps.ts';
import { preserveApplied } from './recovery/applied-actions.ts';
import { finishSteps, recreateMissing } from './recovery/finish.ts';
import { nodeAddedBy, type ActionInput } from '../requests/read-next.ts';
import { FollowUps } from './follow-ups.ts';
import {
  firstToRun,
  newFollowUps,
  preserveStates,
  readFollowUps,
  type FollowUpList,
} from './recovery/follow-up-states.ts';
import { readAction } from './read-action.ts';
import { imagesOf } from './node-images.ts';
import { isOffered, planAction } from './possible-action.ts';
import { takeInventory } from './lab-inventory.ts';
import type { RunPlan } from './run-plan.ts';
import { imageTags, networkRoles, emptyLab, readLab, type LabWithRecipe } from './read-lab.ts';
import { clearInterrupted } from './snapshots/snapshot-store.ts';
import type { ActionRequest } from '../recipes/lab.ts';
import { requestOf } from '../labs/request-of.ts';
import type { SubnetChoice } from './subnet-choice.ts';
import { refuseAnyCut, removalWithinCuts } from './refuse-cuts.ts';
import { recipeOf } from '../recipes/catalogue.ts';
import { foreignVoterGuard } from '../recipes/guard/foreign-voter.ts';
import { resolveWords } from '../labs/resolve-words.ts';
import type { Leaving } from '../recipes/lab.ts';
import { joinSteps, readForJoin } from './add-member.ts';
import { recoveryAdvice, resumed, withRecoveryRecord } from './recovery/retained-nodes.ts';
import { endReplacements } from './snapshots/replaced-disks.ts';

/** Plans each kind of run, from what the engine has now and, if needed, from a fresh view of the lab. */
export class Plans {
  constructor(
    private readonly deps: RunsDeps,
    private readonly subnets: SubnetChoice,
  ) {}

  /**
   * A new lab, and the actions after its deploy. If it is planned again, it chooses other subnets, or completes what
   * exists.
   */
  async deploy(request: LabRequest): Promise<RunPlan> {
    const lab = request.name;
    const recipe = recipeOf(this.deps.recipes, request);
    const avoid: string[] = [];
    const roles = networkRoles(recipe, request);
    const waited = new Set<string>();
    const choose = async () => {
      const [subnets, tags] = await Promise.all([
        this.subnets.choose(lab, roles, avoid),
        imageTags(this.deps.images, recipe, request),
      ]);
      return recipe.deploy({ ...emptyLab, request, subnets, ...tags });
    };
    const replan = async (failed: LabError | null) => {
      const taken = this.subnets.of(lab);
      if (failed !== null && taken.length > 0) await this.subnets.whenListed(taken);
      if (!(await this.#isEmpty(lab))) {
        // This run was undone, so another backend is deploying a lab with this name.
        if (failed !== null) throw new LabError('input/taken', `A lab named ${lab} already exists.`, { field: 'name' });
        return finishSteps(this.deps, this.subnets, lab, waited);
      }
      avoid.push(...taken);
      return choose();
    };
    const next = this.#followUps(request, 0, newFollowUps(request));
    return {
      kind: 'deploy',
      lab,
      title: `Deploy ${lab}`,
      steps: await choose(),
      replan,
      ...next,
      found: emptyLab.found,
      closeTerminals: () => this.deps.closeTerminals(lab),
    };
  }

  /** Completes a lab; `recovery/finish.ts` explains how. */
  async finish(lab: string, from?: number): Promise<RunPlan> {
    await clearInterrupted(this.deps.engine, lab);
    refuseAnyCut(lab, await this.deps.engine.list(lab), 'The lab cannot be finished');
    const waited = new Set<string>();
    const steps = () => finishSteps(this.deps, this.subnets, lab, waited);
    const before = await readFollowUps(this.deps, lab);
    const next = this.#followUps(before.request, firstToRun(before, from), before);
    return {
      kind: 'finish',
      lab,
      title: `Finish ${lab}`,
      steps: await steps(),
      replan: steps,
      ...next,
      ended: () => endReplacements(this.deps, lab),
      closeTerminals: () => this.deps.closeTerminals(lab),
    };
  }

  /** The actions after the deploy of a lab, with their states. */
  async followUps(lab: string): Promise<readonly FollowUp[]> {
    return (await readFollowUps(this.deps, lab)).actions;
  }

  #followUps(
    request: LabRequest,
    from: number,
    before: Pick<FollowUpList, 'actions' | 'seq'>,
  ): Pick<RunPlan, 'next' | 'nodesMade'> {
    const { name: lab, then = [] } = request;
    if (then.length === 0) return {};
    const plan = async (index: number) => {
      const action = then[index];
      if (action === undefined) throw new LabError('internal', `There is no action ${index}.`);
      const steps = await this.#followUpSteps(request, action, index);
      return steps.map((step) => ({ ...step, id: `then-${index + 1}:${step.id}` }));
    };
    const next = new FollowUps(this.deps.engine, lab, from, before, plan);
    return { next, nodesMade: () => next.ready() };
  }

  /** The steps of one action after the deploy. */
  async #followUpSteps(request: LabRequest, action: NextAction, index: number): Promise<readonly Step[]> {
    const { name: lab } = request;
    if (action.do === memberActions.add.id) return this.#addSteps(lab, nodeAddedBy(request, index));
    if (action.do === memberActions.remove.id && action.on !== undefined)
      return this.#removeSteps(lab, { node: action.on, force: action.with['force'] === true });
    const [on] = await resolveWords(this.deps, { lab, words: action.on === undefined ? [] : [action.on] });
    return (await this.actionSteps(lab, { action: action.do, node: on?.node, settings: action.with })).steps;
  }

  async #addSteps(lab: string, node: string, isSettling = false): Promise<readonly Step[]> {
    return joinSteps(this.deps, await readForJoin(this.deps, lab, isSettling), node);
  }

  async #removeSteps(lab: string, leaving: Leaving): Promise<readonly Step[]> {
    const { recipe, ...present } = await readLab(this.deps, lab);
    const removal = { ...present, ...leaving };
    const steps = removalWithinCuts(present.view, recipe.removeMember(removal), leaving);
    return [...foreignVoterGuard(removal), ...steps];
  }

  /** New containers lack what the nodes store about their lab. @returns a function that writes it to them */
  async #preserveRecords(lab: string, steps: readonly Step[]): Promise<() => Promise<void>> {
    if (!steps.some(({ kind }) => kind === 'nodes')) return () => Promise.resolve();
    const { engine } = this.deps;
    const writers = await Promise.all([preserveStates(engine, lab), preserveApplied(engine, lab)]);
    return async () => void (await Promise.all(writers.map((write) => write())));
  }

  /** @param isSettling see {@link readForJoin} */
  async addMember(lab: string, node: string, isSettling = false): Promise<RunPlan> {
    const steps = () => this.#addSteps(lab, node, isSettling);
    const planned = await steps();
    return {
      kind: 'add-node',
      lab,
      title: `Add ${node} to ${lab}`,
      steps: planned,
      replan: steps,
      nodesMade: await this.#preserveRecords(lab, planned),
      ended: () => endReplacements(this.deps, lab, node),
      closeTerminals: () => this.deps.closeTerminals(lab),
    };
  }

  /** @throws LabError 'input/invalid' if a database would lose its quorum */
  async removeMember(lab: string, leaving: Leaving): Promise<RunPlan> {
    const { node } = leaving;
    const steps = () => this.#removeSteps(lab, leaving);
    return {
      kind: 'remove-node',
      lab,
      title: `Remove ${node} from ${lab}`,
      steps: await steps(),
      replan: steps,
      closeTerminals: () => this.deps.closeTerminals(lab, node),
    };
  }

  /**
   * An action of the recipe. A recovery that was interrupted is resumed.
   * @throws LabError 'input/*' before anything runs
   */
  async action(lab: string, asked: ActionInput): Promise<RunPlan> {
    const planNow = async (more: Pick<ActionRequest, 'again'>) => {
      const planned = await this.actionSteps(lab, asked, { ...more, ...(await resumed(this.deps, lab, asked)) });
      return { ...planned, steps: withRecoveryRecord(this.deps, lab, asked, planned) };
    };
    const { title, steps, gaveUp } = await planNow({});
    const replan = async () => {
      // If an upgrade failed after it had removed a container, the node is missing.
      await recreateMissing(this.deps, lab);
      return (await planNow({ again: true })).steps;
    };
    const nodesMade = await this.#preserveRecords(lab, steps);
    // Terminals stay open, because the nodes stay.
    const plan: RunPlan = { kind: 'action', lab, title, steps, replan, nodesMade, closeTerminals: () => 0 };
    if (gaveUp === undefined) return plan;
    return {
      ...plan,
      advice: () => recoveryAdvice(this.deps, lab),
      ended: async () => this.deps.openChanges?.forget(lab),
    };
  }

  /** See `RecipeAction.caution`. @throws LabError 'input/*' if the action is not possible now */
  async caution(lab: string, asked: ActionInput): Promise<string | null> {
    const { action, node, settings } = await this.readAction(lab, asked);
    const request = { ...(await this.actionRequest(lab)), ...(await resumed(this.deps, lab, asked)), node, settings };
    planAction(action, request);
    return action.caution?.(request) ?? null;
  }

  /** The steps of an action, for the lab as it is now. @throws LabError 'input/*' */
  async actionSteps(
    lab: string,
    asked: ActionInput,
    more: Pick<ActionRequest, 'again' | 'gaveUp'> = {},
  ): Promise<{ readonly title: string; readonly steps: readonly Step[]; readonly gaveUp?: readonly string[] }> {
    const { title, action, node, settings } = await this.readAction(lab, asked);
    const present = await this.actionRequest(lab);
    const role =
      present.view === null || node === null ? undefined : bringBack(present.view, node, [action.info])?.backAs;
    const request = { ...present, ...more, node, settings };
    return {
      title: role === undefined || node === null ? title : bringBackTitle(node, role),
      steps: planAction(action, request),
      ...(action.givesUp && { gaveUp: action.givesUp(request) }),
    };
  }

  /** Everything that the plans of actions depend on, apart from the user's input. */
  async actionRequest(lab: string): Promise<LabWithRecipe & Omit<ActionRequest, 'node' | 'settings'>> {
    const present = await readLab(this.deps, lab);
    const { next, upgraded } = await imagesOf(this.deps, present.recipe, present);
    return { ...present, ...(next === null ? {} : { nextImage: next.tag, upgraded }) };
  }

  /** Ids of the actions that can be started now on a node, or without a node for the whole lab. */
  async possibleActions(lab: string, node: string | null): Promise<readonly string[]> {
    const present = await this.actionRequest(lab);
    return present.recipe.actions
      .filter((action) => isOffered(action, { ...present, node }))
      .map(({ info }) => info.id);
  }

  /**
   * Checks an action before the nodes are asked, which can take long if one does not respond.
   * @throws LabError 'input/*'
   */
  async readAction(
    lab: string,
    asked: ActionInput,
  ): Promise<ReturnType<typeof readAction> & { readonly title: string }> {
    const there = await this.deps.labs.find(lab);
    const request = requestOf(lab, there);
    const read = readAction(recipeOf(this.deps.recipes, request, there), there, asked);
    const { action, node, settings } = read;
    action.check?.({ request, settings });
    return { ...read, title: actionTitle(action.info, node) };
  }

  /** Removes everything with the lab's label. */
  async destroy(lab: string, keepSnapshots = false): Promise<RunPlan> {
    const { engine } = this.deps;
    const look = async () => {
      const there = await takeInventory(engine, lab);
      return keepSnapshots ? { ...there, snapshots: [] } : there;
    };
    const before = await look();
    if (before.found.nodes.length + before.found.networks.length === 0) await this.deps.labs.find(lab);
    return {
      kind: 'destroy',
      lab,
      title: `Destroy ${lab}`,
      steps: destroySteps(engine, lab, before),
      replan: async () => destroySteps(engine, lab, await look()),
      found: before.found,
      before,
      ...(keepSnapshots ? { keepsSnapshots: true } : {}),
      closeTerminals: () => this.deps.closeTerminals(lab),
    };
  }

  async #isEmpty(lab: string): Promise<boolean> {
    const { nodes, networks } = await this.deps.engine.list(lab);
    return nodes.length + networks.length === 0;
  }
}
