import { LabError } from '../../../shared/errors.ts';
import { formatActionTitleWithNode, formatBringBackTitle } from '../../../shared/text/action-title.ts';
import { findRejoinRemedy } from '../../../shared/verdict/second-primary.ts';
import { memberActions, pickRequestedZone } from '../../../shared/model/member-actions.ts';
import type { FollowUp, LabRequest, NextAction } from '../../../shared/model/request.ts';
import type { Step } from '../steps/step.ts';
import type { RunsDeps } from './deps.ts';
import { refuseErasingOtherCluster, refuseStaleMembership } from './guard-membership.ts';
import { forceParameter, getRemovalConsent } from '../recipes/losses.ts';
import { buildDestroySteps } from './destroy-steps.ts';
import { preserveAppliedActions } from './recovery/applied-actions.ts';
import { planFinishSteps, recreateMissingNodes } from './recovery/finish.ts';
import { getAddedNodeName, type ActionInput } from '../requests/read-actions.ts';
import { FollowUps } from './follow-ups.ts';
import {
  findFirstFollowUpToRun,
  createFollowUpList,
  preserveFollowUpStates,
  readFollowUps,
  type FollowUpList,
} from './recovery/follow-up-states.ts';
import { resolveRecipeAction } from './read-action.ts';
import { getLabImages } from './node-images.ts';
import { isActionOffered, planAction } from './possible-action.ts';
import { findEngineCause, withPreflightStep } from './preflight-step.ts';
import { takeInventory } from './lab-inventory.ts';
import type { RunPlan } from './run-plan.ts';
import { resolveImageTags, listNetworkRoles, emptyLab, readLab, type LabWithRecipe } from './read-lab.ts';
import { cleanUpInterruptedSnapshots } from './snapshots/snapshot-store.ts';
import type { ActionRequest } from '../recipes/lab.ts';
import { readLabRequest } from '../labs/read-lab-request.ts';
import type { SubnetChoice } from './subnet-choice.ts';
import { refuseAnyCut, checkRemovalAgainstCuts } from './refuse-cuts.ts';
import { getLabRecipe } from '../recipes/catalogue.ts';
import { foreignVoterGuardSteps } from '../recipes/guard/foreign-voter.ts';
import { resolveLabNodeNames } from '../labs/resolve-node-names.ts';
import type { JoinRequest, RemovalRequest } from '../recipes/lab.ts';
import { buildJoinSteps, readLabForJoin } from './add-member.ts';
import { getRecoveryAdvice, findResumedRecovery, withRecoveryRecord } from './recovery/retained-nodes.ts';
import { withBaselineRenewal } from './renew-baseline.ts';
import { endReplacements } from './snapshots/replaced-disks.ts';
import { mapCurrentZones, withNodeZones } from './node-zones.ts';
import { listMissingSecrets } from '../../../shared/model/secret-markers.ts';
import { concealRequest, requireAllSecrets } from '../requests/request-secrets.ts';
import { createLostSecretsError, readLabSecrets } from '../steps/lab-secrets.ts';
import { fillActionSecrets, planWithMaskedSecrets } from './action-secrets.ts';
import { avoidNetworkNames } from '../recipes/lab-objects.ts';

/**
 * Creates the plan for each kind of run, from the lab's current objects in the engine and, where needed, a fresh view
 * of the lab. Besides its steps, a plan has `found`, the lab's nodes and networks if they are already known, and these
 * hooks:
 * - `replan` plans the remaining steps again, when the user retries or after a subnet conflict.
 * - `onNodesRunning` stores data in the plan's nodes as soon as they run.
 * - `onDone` cleans up after the last step.
 * - `closeTerminals` closes the terminals that the run makes unusable, and returns their number.
 */
export class RunPlanner {
  constructor(
    private readonly deps: RunsDeps,
    private readonly subnets: SubnetChoice,
  ) {}

  /**
   * Plans the deploy of a new lab, and its follow-up actions. If the run has to plan again, there are two cases:
   * - Nothing of the lab exists yet: the new plan uses other subnets.
   * - Part of the lab exists: the new plan completes the lab.
   */
  async deploy({ secrets: givenSecrets = {}, ...givenRequest }: LabRequest): Promise<RunPlan> {
    const lab = givenRequest.name;
    const recipe = getLabRecipe(this.deps.recipes, givenRequest);
    requireAllSecrets(givenRequest, givenSecrets);
    const { request, secrets: labSecrets } = concealRequest(givenRequest, givenSecrets, recipe.info);
    const subnetsToAvoid: string[] = [];
    const networkRoles = listNetworkRoles(recipe, request);
    // `planFinishSteps` adds the existing volumes that it reuses to this set, so that a later retry does not empty
    // them.
    const reusedVolumes = new Set<string>();
    const planWithFreeSubnets = async () => {
      const [subnets, imageTags, leftovers = []] = await Promise.all([
        this.subnets.chooseAndReserve(lab, networkRoles, subnetsToAvoid),
        resolveImageTags(this.deps.images, recipe, request),
        this.deps.engine.networks.listLeftovers?.(lab),
      ]);
      const plannedRequest = avoidNetworkNames(
        request,
        networkRoles,
        leftovers.map(({ name }) => name),
      );
      const steps = recipe.planDeploy({ ...emptyLab, request: plannedRequest, subnets, ...imageTags });
      return withPreflightStep(
        this.deps,
        steps.map((step) => ({ ...step, labSecrets })),
      );
    };
    // If no subnet conflict is given, the user has asked for a retry.
    const replan = async (subnetConflict: LabError | null) => {
      const previousSubnets = this.subnets.getReserved(lab);
      // The engine may refuse a subnet before it lists the network that has taken it. So wait for that network, which
      // may belong to a lab with the same name.
      if (subnetConflict !== null && previousSubnets.length > 0) await this.subnets.waitUntilListed(previousSubnets);
      if (!(await this.#isEmpty(lab))) {
        // After a subnet conflict, this run has undone its own objects. So what exists then belongs to another backend
        // that is deploying a lab with the same name.
        if (subnetConflict !== null)
          throw new LabError('input/taken', `A lab named ${lab} already exists.`, { field: 'name' });
        return planFinishSteps(this.deps, this.subnets, lab, reusedVolumes);
      }
      subnetsToAvoid.push(...previousSubnets);
      return planWithFreeSubnets();
    };
    const followUpFields = this.#buildFollowUpFields(request, /* firstIndex */ 0, createFollowUpList(request));
    const steps = await planWithFreeSubnets();
    return {
      kind: 'deploy',
      lab,
      title: `Deploy ${lab}`,
      steps,
      replan,
      findOuterCause: (error) => findEngineCause(this.deps.engine, steps, error),
      ...followUpFields,
      onDone: async () => this.deps.recordBaselines?.(this.deps.engine, lab, recipe),
      found: emptyLab.resources,
      closeTerminals: () => this.deps.closeTerminals(lab),
    };
  }

  /**
   * Plans the completion of a partly deployed lab; see `recovery/finish.ts`.
   * @param firstFollowUpNumber the follow-up action to continue with, counted from 1
   */
  async finish(lab: string, firstFollowUpNumber?: number): Promise<RunPlan> {
    await cleanUpInterruptedSnapshots(this.deps.engine, lab);
    refuseAnyCut(lab, await this.deps.engine.list(lab), 'The lab cannot be finished');
    const reusedVolumes = new Set<string>();
    const planSteps = () => planFinishSteps(this.deps, this.subnets, lab, reusedVolumes);
    const storedFollowUps = await readFollowUps(this.deps, lab);
    const followUpFields = this.#buildFollowUpFields(
      storedFollowUps.request,
      findFirstFollowUpToRun(storedFollowUps, firstFollowUpNumber),
      storedFollowUps,
    );
    return {
      kind: 'finish',
      lab,
      title: `Finish ${lab}`,
      steps: await planSteps(),
      replan: planSteps,
      ...followUpFields,
      onDone: async () => {
        await this.#recordBaselines(lab);
        // The replacement of a node retains its old disk until the new node works. Finishing the lab ends that.
        await endReplacements(this.deps, lab);
      },
      closeTerminals: () => this.deps.closeTerminals(lab),
    };
  }

  /** Lists the follow-up actions of a lab's deploy, with their states. */
  async listFollowUps(lab: string): Promise<readonly FollowUp[]> {
    return (await readFollowUps(this.deps, lab)).actions;
  }

  /** Builds the fields of a plan that run the request's follow-up actions, or no fields if it has none. */
  #buildFollowUpFields(
    request: LabRequest,
    firstIndex: number,
    storedFollowUps: Pick<FollowUpList, 'actions' | 'seq'>,
  ): Pick<RunPlan, 'followUps' | 'onNodesRunning'> {
    const { name: lab, then: followUpActions = [] } = request;
    if (followUpActions.length === 0) return {};
    const planFollowUp = async (index: number) => {
      const action = followUpActions[index];
      if (action === undefined) throw new LabError('internal', `There is no action ${index}.`);
      const steps = await this.#planFollowUpSteps(request, action, index);
      return steps.map((step) => ({ ...step, id: `then-${index + 1}:${step.id}` }));
    };
    const followUps = new FollowUps(this.deps.engine, lab, firstIndex, storedFollowUps, planFollowUp);
    return { followUps, onNodesRunning: () => followUps.storeInitialStates() };
  }

  /** Plans the steps of one follow-up action. */
  async #planFollowUpSteps(request: LabRequest, action: NextAction, index: number): Promise<readonly Step[]> {
    const { name: lab } = request;
    if (action.do === memberActions.add.id)
      return this.#planJoinSteps(lab, { node: getAddedNodeName(request, index), ...pickRequestedZone(action.with) });
    if (action.do === memberActions.remove.id && action.on !== undefined)
      return this.#planRemovalSteps(lab, { node: action.on, force: action.with['force'] === true });
    const [target] = await resolveLabNodeNames(this.deps, { lab, words: action.on === undefined ? [] : [action.on] });
    const secrets = await readLabSecrets(this.deps.engine, await this.deps.labs.requireResources(lab));
    const lostNames = listMissingSecrets({ settings: action.with }, secrets);
    if (lostNames.length > 0) throw createLostSecretsError(lab, lostNames, /* hasNodes */ true);
    const input = { action: action.do, node: target?.node, settings: action.with, secrets };
    return (await this.planActionSteps(lab, input)).steps;
  }

  async #planJoinSteps(lab: string, joinRequest: JoinRequest, followsRemoval = false): Promise<readonly Step[]> {
    return buildJoinSteps(this.deps, await readLabForJoin(this.deps, lab, followsRemoval), joinRequest);
  }

  async #planRemovalSteps(lab: string, removalRequest: RemovalRequest): Promise<readonly Step[]> {
    const { recipe, ...labState } = await readLab(this.deps, lab);
    const removal = { ...labState, ...removalRequest };
    const planSteps = () => checkRemovalAgainstCuts(labState.view, recipe.planRemoveMember(removal), removalRequest);
    if (removal.wasWiped === true) return planSteps();
    await refuseErasingOtherCluster(this.deps, lab, labState.resources, removal.node, getRemovalConsent(removal));
    // The guard comes first if the node's replica belongs to another cluster, since this cluster lacks its writes.
    return [...foreignVoterGuardSteps(removal), ...planSteps()];
  }

  /**
   * Keeps the lab's records of which follow-ups and applied actions have run. The records are stored in the nodes, so
   * the containers that these steps create would lack them. This reads them now.
   * @returns a function that writes the records to the new containers
   */
  async #preserveRecords(lab: string, steps: readonly Step[]): Promise<() => Promise<void>> {
    const createsContainers = steps.some(({ kind }) => kind === 'nodes');
    if (!createsContainers) return () => Promise.resolve();
    const { engine } = this.deps;
    const writers = await Promise.all([preserveFollowUpStates(engine, lab), preserveAppliedActions(engine, lab)]);
    return async () => void (await Promise.all(writers.map((write) => write())));
  }

  /** Records the baseline of one node, or of all nodes that have none. */
  async #recordBaselines(lab: string, node?: string): Promise<void> {
    if (this.deps.recordBaselines === undefined) return;
    const resources = await this.deps.labs.requireResources(lab);
    const recipe = getLabRecipe(this.deps.recipes, readLabRequest(lab, resources), resources);
    await this.deps.recordBaselines(this.deps.engine, lab, recipe, node);
  }

  /**
   * Plans adding a node to the cluster.
   * @param followsRemoval whether a member has just left, so that the cluster may first need time to recover
   */
  async addMember(lab: string, joinRequest: JoinRequest, followsRemoval = false): Promise<RunPlan> {
    const { node } = joinRequest;
    const planSteps = () => this.#planJoinSteps(lab, joinRequest, followsRemoval);
    const joinSteps = await planSteps();
    return {
      kind: 'add-node',
      lab,
      title: `Add ${node} to ${lab}`,
      steps: joinSteps,
      replan: planSteps,
      onNodesRunning: await this.#preserveRecords(lab, joinSteps),
      onDone: async () => {
        await this.#recordBaselines(lab, node);
        // If the node replaces an earlier one, the old disk that was retained can now be removed.
        await endReplacements(this.deps, lab, node);
      },
      closeTerminals: () => this.deps.closeTerminals(lab),
    };
  }

  /** Plans removing a node from the cluster. @throws LabError 'input/invalid' if a database would lose its quorum */
  async removeMember(lab: string, removalRequest: RemovalRequest): Promise<RunPlan> {
    const { node } = removalRequest;
    const planSteps = () => this.#planRemovalSteps(lab, removalRequest);
    return {
      kind: 'remove-node',
      lab,
      title: `Remove ${node} from ${lab}`,
      steps: await planSteps(),
      replan: planSteps,
      closeTerminals: () => this.deps.closeTerminals(lab, node),
    };
  }

  /**
   * Plans an action of the recipe. An action that deletes nodes to revive a cluster is a *recovery*. Its steps first
   * store a record of the nodes that it gives up, so that a later plan can resume it after an interruption. The record
   * is removed when the recovery is done.
   * @throws LabError 'input/*' before anything runs
   */
  async action(lab: string, input: ActionInput): Promise<RunPlan> {
    const planNow = async (overrides: Pick<ActionRequest, 'isRetry'>) => {
      const planned = await this.planActionSteps(lab, input, {
        ...overrides,
        ...(await findResumedRecovery(this.deps, lab, input)),
      });
      const { nodesToDelete } = planned;
      const steps = withRecoveryRecord(this.deps, lab, input, {
        title: planned.title,
        steps: planned.steps,
        ...(nodesToDelete === undefined ? {} : { gaveUp: nodesToDelete }),
      });
      return { ...planned, steps };
    };
    const { title, steps, nodesToDelete } = await planNow({});
    const replan = async () => {
      // An upgrade that failed after it had removed a container has left that node missing.
      await recreateMissingNodes(this.deps, lab);
      return (await planNow({ isRetry: true })).steps;
    };
    const writeRecords = await this.#preserveRecords(lab, steps);
    const plan: RunPlan = {
      kind: 'action',
      lab,
      title,
      steps,
      replan,
      onNodesRunning: writeRecords,
      // The terminals stay open, so the count of closed ones is 0.
      closeTerminals: () => 0,
    };
    const isRecovery = nodesToDelete !== undefined;
    if (!isRecovery) return plan;
    return {
      ...plan,
      getFailureAdvice: () => getRecoveryAdvice(this.deps, lab),
      // `openChanges` is the store that holds the recovery's record.
      onDone: async () => this.deps.openChanges?.remove(lab),
    };
  }

  /**
   * Returns the text that the user must confirm before an action, or null; see `RecipeAction.caution`.
   * @throws LabError 'input/*' if the action is not possible now
   */
  async readCaution(lab: string, input: ActionInput): Promise<string | null> {
    const { action, node, settings } = await this.resolveAction(lab, input);
    const request = {
      ...(await this.readActionContext(lab)),
      ...(await findResumedRecovery(this.deps, lab, input)),
      node,
      settings,
    };
    planAction(action, request); // Throws if the action is not possible now.
    return action.caution?.(request) ?? null;
  }

  /** Plans the steps of an action for the lab's current state. @throws LabError 'input/*' */
  async planActionSteps(
    lab: string,
    input: ActionInput,
    overrides: Pick<ActionRequest, 'isRetry' | 'abandonedNodes'> = {},
  ): Promise<{ readonly title: string; readonly steps: readonly Step[]; readonly nodesToDelete?: readonly string[] }> {
    const { title, action, node, settings } = await this.resolveAction(lab, input);
    const labState = await this.readActionContext(lab);
    if (action.info.repairs === 'server' && node !== null && settings[forceParameter.key] !== true)
      await refuseStaleMembership(this.deps, lab, labState.resources, [node]);
    // If the action makes a node rejoin in a certain role, the title names that role.
    const rejoinRole =
      labState.view === null || node === null
        ? undefined
        : findRejoinRemedy(labState.view, node, [action.info])?.backAs;
    const request = { ...labState, ...overrides, node, settings };
    const plannedSteps = planWithMaskedSecrets(input, action.info, () => planAction(action, request));
    const steps = withNodeZones(plannedSteps, mapCurrentZones(labState));
    return {
      title: rejoinRole === undefined || node === null ? title : formatBringBackTitle(node, rejoinRole),
      steps: withBaselineRenewal(this.deps, action, request, steps),
      ...(action.listDeletedNodes && { nodesToDelete: action.listDeletedNodes(request) }),
    };
  }

  /** Reads everything that the plan of an action depends on, apart from the user's input. */
  async readActionContext(lab: string): Promise<LabWithRecipe & Omit<ActionRequest, 'node' | 'settings'>> {
    const labState = await readLab(this.deps, lab);
    const { upgradeImage, upgradedNodes } = await getLabImages(this.deps, labState.recipe, labState);
    return { ...labState, ...(upgradeImage === null ? {} : { nextImage: upgradeImage.tag, upgradedNodes }) };
  }

  /** Lists the ids of the actions that can be started now on a node, or on the whole lab if `node` is null. */
  async listPossibleActions(lab: string, node: string | null): Promise<readonly string[]> {
    const labState = await this.readActionContext(lab);
    return labState.recipe.actions
      .filter((action) => isActionOffered(action, { ...labState, node }))
      .map(({ info }) => info.id);
  }

  /**
   * Validates a requested action without querying the nodes, which can take long if one is unresponsive.
   * @throws LabError 'input/*'
   */
  async resolveAction(
    lab: string,
    input: ActionInput,
  ): Promise<ReturnType<typeof resolveRecipeAction> & { readonly title: string }> {
    const resources = await this.deps.labs.requireResources(lab);
    const request = readLabRequest(lab, resources);
    const resolved = resolveRecipeAction(
      getLabRecipe(this.deps.recipes, request, resources),
      resources,
      fillActionSecrets(input),
    );
    const { action, node, settings } = resolved;
    action.check?.({ request, settings });
    return { ...resolved, title: formatActionTitleWithNode(action.info, node) };
  }

  /** Plans the removal of everything that carries the lab's label. */
  async destroy(lab: string, keepSnapshots = false): Promise<RunPlan> {
    const { engine } = this.deps;
    const readInventory = async () => {
      const inventory = await takeInventory(engine, lab);
      return keepSnapshots ? { ...inventory, snapshots: [] } : inventory;
    };
    const initialInventory = await readInventory();
    // If the engine has nothing of the lab, `requireResources` throws the error for an unknown lab.
    if (initialInventory.nodesAndNetworks.nodes.length + initialInventory.nodesAndNetworks.networks.length === 0)
      await this.deps.labs.requireResources(lab);
    return {
      kind: 'destroy',
      lab,
      title: `Destroy ${lab}`,
      steps: buildDestroySteps(engine, lab, initialInventory),
      replan: async () => buildDestroySteps(engine, lab, await readInventory()),
      found: initialInventory.nodesAndNetworks,
      objectsToRemove: initialInventory,
      ...(keepSnapshots ? { keepsSnapshots: true } : {}),
      closeTerminals: () => this.deps.closeTerminals(lab),
    };
  }

  async #isEmpty(lab: string): Promise<boolean> {
    const { nodes, networks } = await this.deps.engine.list(lab);
    return nodes.length + networks.length === 0;
  }
}
