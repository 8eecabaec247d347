import type { FollowUp, LabRequest, RequestInput } from '../../../shared/model/request.ts';
import type { StartedDeploy, StartedSetAside } from '../../../shared/rpc/calls/lab-calls.ts';
import type { RunPlan } from './run-plan.ts';
import { formatTakeSnapshotTitle, type Snapshot } from '../../../shared/model/snapshot.ts';
import type { Engine } from '../../engines/engine.ts';
import { readRequestOrGuess } from '../labs/lab-view.ts';
import { listMembersWithoutContainer } from '../labs/members-without-container.ts';
import { isReservedLabName } from '../labs/reserved-names.ts';
import { readRequest } from '../requests/request.ts';
import { createNoSuchNodeError } from '../../lib/unknown-errors.ts';
import {
  cleanUpInterruptedSnapshots,
  findSnapshot,
  clearRestoreMarker,
  listLabSnapshots,
  chooseSnapshotName,
} from './snapshots/snapshot-store.ts';
import { refuseDuringProof } from './snapshots/proof-snapshots.ts';
import { planRestore } from './snapshots/restore.ts';
import { findSetAsideSnapshot } from './snapshots/record.ts';
import { planSetAside, withOldLabRemoval } from './snapshots/set-aside.ts';
import type { Step, StepTaskContext } from '../steps/step.ts';
import { prepareImage } from '../../engines/images/prepare-image.ts';
import { planTakeSnapshot } from './snapshots/take.ts';
import type { ActionInput } from '../requests/read-actions.ts';
import { chooseEngine } from './choose-engine.ts';
import { createLabId } from '../../engines/lab-id.ts';
import { listLabNames, listTakenLabNames, withFreeLabName } from './lab-names.ts';
import { chooseFreeNodeName } from './free-node.ts';
import { guardLinks } from './guard-links.ts';
import { guardNodeReturn, guardStop } from './guard-nodes.ts';
import type { LinkEdit } from '../../engines/links.ts';
import type { NodeAction } from '../../../shared/model/node-action.ts';
import { buildLabScript, planDeploy } from './lab-script.ts';
import { LiveRuns, type PreparePlan } from './live-runs.ts';
import { RunPlanner } from './plans.ts';
import { emptyLab, inspectLab } from './read-lab.ts';
import { planWhenIdle } from './recovery/running-commands.ts';
import { getActionWork } from './action-work.ts';
import { assertStepsApproved } from './approval.ts';
import { everyNeedAllowed } from './need-consents.ts';
import { findLabRecipe } from '../recipes/catalogue.ts';
import { planFinish } from './recovery/plan-finish.ts';
import { actionRemedy } from '../../../shared/verdict/remedy.ts';
import { recordOpenChange } from './recovery/rest-of-change.ts';
import { planReplace, formatReplaceTitle } from './replace-member.ts';
import { formatDiskFaultTitle } from '../../../shared/model/disk.ts';
import { formatList } from '../../../shared/text/sentences.ts';
import { buildDiskFaultSteps, type DiskFaultRequest } from './disks/break-disks.ts';
import { requireZoneName } from '../requests/read-zones.ts';
import { shouldFormCluster } from '../recipes/by-hand.ts';
import { planReset } from './reset-node.ts';
import { withInitialData } from './data/initial-data.ts';
import { withLayer } from '../../../shared/model/layer.ts';
import { refuseDuringMove } from './rollout/finish-move.ts';

/**
 * The entry point for every change that a user can request for a lab: deploy, finish, membership changes, actions,
 * snapshots, disk faults and destroy. Most methods validate the request, start a run and return its id. The base class
 * `LiveRuns` manages the runs once they have started.
 *
 * A run starts through the inherited `startRun`, which locks the lab and creates the plan, or through `beginChange`,
 * which adds the checks for an existing lab. These recur below:
 * - `equivalentRemedy` is the run in the form in which a warning would advise it. If the run fails, warnings stop
 *   advising it for a while.
 * - `trials.announceRun` tells the clients of Keep writing that a run is coming, and waits until they are ready.
 * - `planWhenIdle` first waits for any commands that a killed backend has left running in the nodes.
 * - A plan's `replan` gives the steps for a retry (null: the same ones). Its `closeTerminals` returns how many
 *   terminals it has closed, so `() => 0` leaves them all open.
 */
export class Runs extends LiveRuns {
  /**
   * Validates a deploy request and its plan, and fills in the defaults, without creating anything.
   * @param isBeforeConsent accepts a layer, or a privilege, that the user has not allowed yet
   * @param isReplacement accepts the name of an existing lab, or of one that is set aside
   * @throws LabError 'input/*' | 'engine/*'
   */
  async validateDeploy(input: RequestInput, isBeforeConsent = false, isReplacement = false): Promise<LabRequest> {
    const takenNames = await listTakenLabNames(this.deps.engine, input.name, isReplacement);
    const request = this.#parseRequest(
      input,
      takenNames.filter((name) => !isReplacement || name !== input.name),
    );
    await this.#chooseEngine(request);
    const steps = await planDeploy(this.deps, this.subnets, isBeforeConsent ? withLayer(request, {}) : request);
    const deps = isBeforeConsent ? { ...this.deps, needConsents: everyNeedAllowed } : this.deps;
    await assertStepsApproved(deps, steps, () => Promise.resolve(emptyLab.resources));
    return request;
  }

  /**
   * Begins a replacement: validates the new lab, builds its images, and saves the lab that has its name.
   * @returns the run, or null if there is no such lab; and the snapshot of the old lab, which an interrupted
   *   replacement may have taken already, or null if there is nothing to replace
   * @throws LabError as {@link validateDeploy}, before anything is changed
   */
  async setAside(input: RequestInput & { readonly name: string }): Promise<StartedSetAside> {
    const { name: lab } = input;
    const request = await this.validateDeploy(input, /* isBeforeConsent */ false, /* isReplacement */ true);
    if (!(await listLabNames(this.deps.engine)).includes(lab))
      return { runId: null, snapshot: findSetAsideSnapshot(await this.deps.engine.snapshots.list(lab))?.name ?? null };
    const builder = { images: this.deps.images, engine: await this.#chooseEngine(request) };
    const builds = (await planDeploy(this.deps, this.subnets, request)).flatMap((step): readonly Step[] => {
      if (step.kind !== 'image') return [];
      const run = ({ note, signal }: StepTaskContext) => prepareImage(builder, step, note, signal);
      return [{ kind: 'work', id: step.id, title: step.title, timeout: step.timeout, commandLines: [], run }];
    });
    const runId = await this.startRun(lab, async (_planner, deps) => {
      await this.deps.trials?.announceRun(deps, lab, 'take-snapshot');
      return planSetAside(deps, lab, builds);
    });
    return { runId, snapshot: this.getRun(runId).view().snapshot ?? null };
  }

  /** Starts the deploy of a new lab. @throws LabError 'input/*' | 'engine/*', before anything is created */
  async deploy(input: RequestInput, isReplacement = false): Promise<StartedDeploy> {
    if (!isReplacement)
      return withFreeLabName(this.deps.engine, input.name, (takenNames) => this.#startDeploy(input, takenNames));
    const { engine } = this.deps;
    const oldEngine = await engine.getForLab(input.name ?? '');
    await clearRestoreMarker(oldEngine, input.name ?? '');
    const isReplacing = findSetAsideSnapshot(await oldEngine.snapshots.list(input.name)) !== undefined;
    return this.#startDeploy(
      input,
      await listTakenLabNames(engine, input.name, true),
      isReplacing ? oldEngine : undefined,
    );
  }

  /** @param oldEngine has the snapshots of the lab that the new one replaces */
  async #startDeploy(input: RequestInput, takenNames: readonly string[], oldEngine?: Engine): Promise<StartedDeploy> {
    // There must be no await between here and `startRun`, which reserves the name.
    const request = this.#parseRequest(input, takenNames);
    const lab = request.name;
    const labId = createLabId(isReservedLabName(lab));
    const preparePlan: PreparePlan = async (planner, deps) => {
      // An earlier lab of this name may have been removed without Quorate.
      await this.#removeOpenRecords(lab);
      const plan = await withInitialData(deps, await planner.deploy(request), request, labId);
      return oldEngine === undefined ? plan : withOldLabRemoval(deps, plan, oldEngine, () => deps.onDestroyed?.(lab));
    };
    const runId = await this.startRun(lab, preparePlan, { engine: this.#chooseEngine(request), newLabId: labId });
    return { runId, lab, labId };
  }

  /**
   * Completes whatever was left unfinished: see {@link planFinish}.
   * @throws LabError 'input/invalid' with field `from` if an action was interrupted, because the user must decide
   *   whether to repeat it
   */
  async finish(lab: string, firstFollowUpNumber?: number, formsCluster = false): Promise<{ readonly runId: string }> {
    // If the lab only existed for a trial that was interrupted, all that remains to do is to destroy it.
    if ((await this.deps.trials?.isAbandonedTrialLab(lab)) === true) return this.destroy(lab);
    const runId = await this.startRun(lab, async (planner, deps) => {
      // Only a proof that is still running is in the way. An interrupted one is what this run cleans up.
      await refuseDuringProof(deps.engine, lab, 'running');
      await this.deps.trials?.announceRun(deps, lab, 'finish');
      const runPlan = await planFinish(deps, planner, this.deps.trials, { lab, firstFollowUpNumber, formsCluster });
      return { ...runPlan, equivalentRemedy: { do: 'finish' } };
    });
    return { runId };
  }

  /** Lists the follow-up actions of a lab's deploy, with their states. */
  async listFollowUps(lab: string): Promise<readonly FollowUp[]> {
    return (await this.#createPlanner(lab)).listFollowUps(lab);
  }

  /**
   * Adds a node with the lowest free name.
   * @param zone an existing zone, or a valid name for a new one
   * @throws LabError 'input/invalid' if the lab has the maximum number of nodes, or a member without a container
   */
  async addMember(
    lab: string,
    zone?: string,
    isStepByStep = false,
  ): Promise<{ readonly runId: string; readonly node: string }> {
    this.refuseBusy(lab);
    const { found: resources, view } = await inspectLab(this.deps, lab);
    const info = findLabRecipe(this.deps.recipes, readRequestOrGuess(lab, resources), resources)?.info;
    const isNewZone = zone !== undefined && view.nodes.every((one) => one.zone !== zone);
    if (isNewZone && info !== undefined) requireZoneName(zone, info, 'zone');
    const node = chooseFreeNodeName(resources, listMembersWithoutContainer(resources, view), info?.maxNodes);
    const runId = await this.beginChange(
      {
        kind: 'add-node',
        lab,
        title: `Add ${node} to ${lab}`,
        equivalentRemedy: { do: 'add-member' },
        work: { kind: 'join', nodes: [node] },
      },
      (planner) => planner.addMember(lab, { node, zone, isStepByStep }),
    );
    return { runId, node };
  }

  /**
   * Removes a node from the cluster.
   * @throws LabError 'input/unknown' | 'input/invalid' (a database would lose its quorum), before anything is changed
   */
  async removeMember(lab: string, node: string, force: boolean): Promise<{ readonly runId: string }> {
    const resources = await this.deps.labs.requireResources(lab);
    const hasContainer = resources.nodes.some((one) => one.node === node);
    // The cluster can still list a member whose container is gone, and that member can be removed too.
    if (
      !hasContainer &&
      !listMembersWithoutContainer(resources, (await inspectLab(this.deps, lab)).view).includes(node)
    )
      throw createNoSuchNodeError(lab, node, resources.nodes);
    const preparePlan = (planner: RunPlanner) => planner.removeMember(lab, { node, force });
    const equivalentRemedy = { do: 'remove-member', node, ...(force ? { force } : {}) } as const;
    return {
      runId: await this.beginChange(
        {
          kind: 'remove-node',
          lab,
          title: `Remove ${node} from ${lab}`,
          equivalentRemedy,
          work: { kind: 'leave', nodes: [node] },
        },
        preparePlan,
      ),
    };
  }

  /** Replaces a node with an empty one of the same name. @throws LabError as {@link removeMember} */
  async replaceMember(
    lab: string,
    node: string,
    force: boolean,
    isStepByStep = false,
  ): Promise<{ readonly runId: string }> {
    const equivalentRemedy = { do: 'replace-member', node, ...(force ? { force } : {}) } as const;
    const runIdentity = {
      kind: 'remove-node',
      lab,
      title: formatReplaceTitle(lab, node),
      equivalentRemedy,
      work: { kind: 'replace', nodes: [node] },
    } as const;
    return {
      runId: await this.beginChange(runIdentity, (planner, deps) =>
        (isStepByStep ? planReset : planReplace)(deps, planner, lab, { node, force }),
      ),
    };
  }

  /**
   * Returns the caution that the user must confirm before an action, or null if there is none.
   * @throws LabError 'input/*'
   */
  async findActionCaution(lab: string, input: ActionInput): Promise<string | null> {
    return (await this.#createPlanner(lab)).readCaution(lab, input);
  }

  /** Runs an action of the recipe. @throws LabError 'input/*' before anything runs */
  async startAction(lab: string, input: ActionInput): Promise<{ readonly runId: string }> {
    const { title, action, node } = await (await this.#createPlanner(lab)).resolveAction(lab, input);
    const work = getActionWork(action.info, node);
    const equivalentRemedy = actionRemedy(input.action, input.node ?? undefined);
    return {
      runId: await this.beginChange({ kind: 'action', lab, title, equivalentRemedy, work }, (planner) =>
        planner.action(lab, input),
      ),
    };
  }

  /** Lists the ids of the actions that can be started now on a node, or on the whole lab if `node` is null. */
  async listPossibleActions(lab: string, node: string | null): Promise<readonly string[]> {
    return (await this.#createPlanner(lab)).listPossibleActions(lab, node);
  }

  /** Removes everything that carries the lab's label. */
  async destroy(lab: string, keepSnapshots = false): Promise<{ readonly runId: string }> {
    const cleanUpAfterDestroy = async () => {
      await this.#removeOpenRecords(lab);
      if (!keepSnapshots) await this.deps.openChanges?.removeDueData(lab);
      // A lab that is set aside can come back, and then needs its files.
      const snapshots = keepSnapshots ? await this.deps.engine.snapshots.list(lab) : [];
      if (findSetAsideSnapshot(snapshots) === undefined) await this.deps.onDestroyed?.(lab);
    };
    const preparePlan: PreparePlan = async (planner, deps) => {
      await this.deps.trials?.announceRun(deps, lab, 'destroy');
      return { ...(await planner.destroy(lab, keepSnapshots)), onDone: cleanUpAfterDestroy };
    };
    // A destroy starts even while another process holds the lab's lock.
    return { runId: await this.startRun(lab, preparePlan, { ignoresLock: true }) };
  }

  /** Lists the snapshots of one lab or of all labs, newest first, including those of destroyed labs. */
  listSnapshots(lab?: string): Promise<readonly Snapshot[]> {
    return listLabSnapshots(this.deps.engine, this.deps.recipes, lab);
  }

  /** Saves all nodes of a lab at the same moment. @throws LabError 'input/*' before anything is saved */
  async takeSnapshot(
    lab: string,
    requestedName?: string,
    force = false,
  ): Promise<{ readonly runId: string; readonly name: string }> {
    this.refuseBusy(lab);
    const engine = await this.deps.engine.getForLab(lab);
    await refuseDuringProof(engine, lab);
    await cleanUpInterruptedSnapshots(engine, lab);
    const name = await chooseSnapshotName(engine, lab, requestedName);
    const runId = await this.beginChange(
      { kind: 'take-snapshot', lab, title: formatTakeSnapshotTitle(lab, name), snapshot: name },
      (_planner, deps) => planTakeSnapshot(deps, lab, name, force),
    );
    return { runId, name };
  }

  /**
   * Replaces a lab with a snapshot of it, or recreates the lab if it was destroyed.
   * @throws LabError 'input/*' | 'engine/*' before anything is changed
   */
  async restoreSnapshot(lab: string, name: string): Promise<{ readonly runId: string }> {
    const preparePlan: PreparePlan = async (_planner, deps) => {
      const runPlan = await planRestore(deps, lab, name);
      await this.deps.trials?.announceRun(deps, lab, 'restore-snapshot');
      const nodes = runPlan.steps.flatMap((step) => (step.kind === 'nodes' ? step.nodes.map(({ node }) => node) : []));
      return { ...runPlan, work: { kind: 'restore', nodes } };
    };
    return { runId: await this.startRun(lab, preparePlan) };
  }

  /** Deletes a snapshot. @throws LabError 'input/unknown', 'lab/busy' */
  async removeSnapshot(lab: string, name: string): Promise<void> {
    this.refuseBusy(lab);
    const engine = await this.deps.engine.getForLab(lab);
    await engine.snapshots.remove(await findSnapshot(engine, lab, name));
  }

  /**
   * Injects a disk fault into nodes, or simulates a power cut.
   * @throws LabError 'input/*' before anything is changed
   */
  async breakDisks(lab: string, input: DiskFaultRequest): Promise<{ readonly runId: string }> {
    const runIdentity = {
      kind: 'action',
      lab,
      title: formatDiskFaultTitle(input.fault, formatList(input.nodes)),
    } as const;
    const preparePlan: PreparePlan = async (_planner, deps) => {
      const planSteps = () => buildDiskFaultSteps(deps, lab, input);
      const verb = input.fault.is === 'bad' ? 'disk' : input.fault.is;
      return {
        ...runIdentity,
        act: { verb, nodes: [...input.nodes] },
        steps: await planSteps(),
        replan: planSteps,
        closeTerminals: () => 0,
      };
    };
    return { runId: await this.beginChange(runIdentity, preparePlan) };
  }

  /**
   * Refuses a node action that would lose data: a stop ({@link guardStop}), or an action that brings nodes back
   * ({@link guardNodeReturn}).
   */
  async guardNodes(lab: string, action: NodeAction, nodes?: readonly string[], zone?: string): Promise<void> {
    const deps = await this.getLabDeps(lab);
    await (action === 'stop' ? guardStop(deps, lab, nodes, zone) : guardNodeReturn(deps, lab, action, nodes, { zone }));
  }

  /**
   * Refuses a change of link faults that would lose data.
   * @returns whether there is a timed fault whose expiry must be checked again when it is due
   */
  async guardLinks(lab: string, edit: LinkEdit, howToForce: string): Promise<boolean> {
    return guardLinks(await this.getLabDeps(lab), lab, edit, howToForce);
  }

  /**
   * Refuses a direct change (one that has no run) during a trial.
   * @throws LabError 'lab/busy' while a trial of any process would mistake the change for an effect of its faults
   */
  async refuseDuringTrial(lab: string): Promise<void> {
    const deps = await this.getLabDeps(lab);
    await this.deps.trials?.refuseWhileRunning(deps, lab);
    // A proof takes its snapshot before it counts as a trial.
    await refuseDuringProof(deps.engine, lab, 'running');
  }

  /** Exports the deploy plan of a lab, or of a recipe's default lab, as a POSIX shell script. */
  async exportScript(target: Parameters<typeof buildLabScript>[2]): Promise<string> {
    return buildLabScript(this.deps, this.subnets, target);
  }

  /**
   * Starts a run that changes an existing lab, and whose plan depends on the state of the nodes. It is refused during a
   * trial. Before the first step, it stores what `quorate finish` must do if the run is interrupted.
   * @param runIdentity describes the run until its plan exists
   * @returns the id of the run
   */
  beginChange(
    runIdentity: Pick<RunPlan, 'kind' | 'lab' | 'title' | 'snapshot' | 'equivalentRemedy' | 'work'>,
    preparePlan: PreparePlan,
  ): Promise<string> {
    const { lab, equivalentRemedy, work } = runIdentity;
    return this.startRun(lab, async (planner, deps) => {
      await refuseDuringProof(deps.engine, lab);
      await this.deps.trials?.refuseWhileRunning(deps, lab);
      await refuseDuringMove(deps, lab);
      await this.deps.trials?.announceRun(deps, lab, runIdentity.kind);
      const runPlan = await planWhenIdle(deps, runIdentity, () => preparePlan(planner, deps));
      // Forget an interrupted restore, or a later `quorate finish` would repeat it and so discard this change.
      await clearRestoreMarker(deps.engine, lab);
      await this.deps.trials?.beforeChange(deps, lab);
      await recordOpenChange(deps, lab, runPlan);
      return { ...runPlan, work, ...(equivalentRemedy === undefined ? {} : { equivalentRemedy }) };
    });
  }

  /**
   * Validates a deploy request. Besides `takenNames`, the names of busy labs count as taken, since a lab that is being
   * deployed may not be in the engine yet.
   */
  #parseRequest(input: RequestInput, takenNames: readonly string[]): LabRequest {
    return readRequest(input, { recipes: this.deps.recipes, takenNames: [...takenNames, ...this.listBusyLabs()] });
  }

  /** Removes the records of a lab's unfinished trials and changes, from which `quorate finish` would act. */
  async #removeOpenRecords(lab: string): Promise<void> {
    await this.deps.trials?.afterDestroy(lab);
    await this.deps.openChanges?.remove(lab);
  }

  #chooseEngine(request: LabRequest): Promise<Engine> {
    const formsCluster = shouldFormCluster(request);
    return chooseEngine(this.deps.engine, {
      request,
      formsCluster,
      planDeploySteps: () => planDeploy(this.deps, this.subnets, request),
    });
  }

  async #createPlanner(lab: string): Promise<RunPlanner> {
    return new RunPlanner(await this.getLabDeps(lab), this.subnets);
  }
}
