import type { FollowUp, LabRequest, RequestInput } from '../../../shared/model/request.ts';
import type { RunPlan } from './run-plan.ts';
import { takeTitle, type Snapshot } from '../../../shared/model/snapshot.ts';
import type { Engine } from '../../engines/engine.ts';
import { labelledRequest } from '../labs/lab-view.ts';
import { membersWithoutContainer } from '../labs/left-behind.ts';
import { readRequest } from '../requests/request.ts';
import { unknownNode } from '../../lib/unknown.ts';
import { clearInterrupted, findSnapshot, forgetRestore, listSnapshots, nameOfNew } from './snapshots/snapshot-store.ts';
import { refuseDuringProof } from './snapshots/of-proofs.ts';
import { planRestore } from './snapshots/restore.ts';
import { planTake } from './snapshots/take.ts';
import type { ActionInput } from '../requests/read-next.ts';
import { engineFor } from './engine-for.ts';
import { takenNames } from './engine-names.ts';
import { freeNode } from './free-node.ts';
import { guardLinks } from './guard-links.ts';
import { guardReturn, guardStop } from './guard-nodes.ts';
import type { LinkEdit } from '../../engines/links.ts';
import type { NodeAction } from '../../../shared/model/node-action.ts';
import { labScript, planDeploy } from './lab-script.ts';
import { LiveRuns, type Prepare } from './live-runs.ts';
import { Plans } from './plans.ts';
import { emptyLab, inspectLab } from './read-lab.ts';
import { planWhenIdle } from './recovery/running-commands.ts';
import { refuseUnapproved } from './approval.ts';
import { knownRecipeOf, recipeOf } from '../recipes/catalogue.ts';
import { planWayBack } from './recovery/way-back.ts';
import { actionRemedy } from '../../../shared/verdict/remedy.ts';
import { noteOpenChange, planRest } from './recovery/rest-of-change.ts';
import { planReplace, replaceTitle } from './replace-member.ts';
import { diskTitle } from '../../../shared/model/disk.ts';
import { listed } from '../../../shared/text/sentences.ts';
import { breakSteps, type DiskBreak } from './disks/break-disks.ts';

/** Everything that users can ask to be changed in a lab. */
export class Runs extends LiveRuns {
  /**
   * Checks a request and its plan, and fills in its defaults, without creating anything.
   * @throws LabError 'input/*' | 'engine/*'
   */
  async check(input: RequestInput): Promise<LabRequest> {
    const request = this.#read(input, await takenNames(this.deps.engine, input.name));
    await this.#engineFor(request);
    const steps = await planDeploy(this.deps, this.subnets, request);
    await refuseUnapproved(this.deps.recipes, steps, () => Promise.resolve(emptyLab.found));
    return request;
  }

  /** @throws LabError 'input/*' | 'engine/*', before anything is created */
  async deploy(input: RequestInput): Promise<{ readonly runId: string; readonly lab: string }> {
    const names = await takenNames(this.deps.engine, input.name);
    // No await from here until the name is reserved.
    const request = this.#read(input, names);
    const lab = request.name;
    const runId = await this.begin(lab, (plans) => plans.deploy(request), {
      at: this.#engineFor(request),
      always: true,
    });
    return { runId, lab };
  }

  /**
   * Completes a lab after its backend was killed, or after a failed run. Then runs the remaining actions after the
   * deploy.
   * @param from number of the action to continue with, starting with 1. By default the first one that has not run
   * @throws LabError 'input/invalid' with field `from` if an action was interrupted, because the user has to decide
   *   about it
   */
  async finish(lab: string, from?: number): Promise<{ readonly runId: string }> {
    if ((await this.deps.trials?.isAbandoned(lab)) === true) return this.destroy(lab);
    const runId = await this.begin(lab, async (plans, deps) => {
      await refuseDuringProof(deps.engine, lab, 'running');
      await this.deps.trials?.announce(deps, lab, 'finish');
      const run = { kind: 'finish', lab, title: `Finish ${lab}` } as const;
      const afterRows = async (): Promise<RunPlan> => {
        const step = (await this.deps.trials?.leftRows(deps, lab)) ?? null;
        const becomes = () => plans.finish(lab, from);
        if (step === null) return becomes();
        return { ...run, steps: [step], replan: () => Promise.resolve(null), becomes, closeTerminals: () => 0 };
      };
      const plan = async () =>
        (await this.deps.trials?.planEnd(deps, plans, lab)) ??
        (await planWayBack(deps, lab)) ??
        (await planRest(deps, plans, lab)) ??
        afterRows();
      const planned = await planWhenIdle(deps, run, plan);
      return { ...planned, asRemedy: { do: 'finish' } };
    });
    return { runId };
  }

  /** The actions after the deploy of a lab, with their states. */
  async followUps(lab: string): Promise<readonly FollowUp[]> {
    return (await this.#plansOf(lab)).followUps(lab);
  }

  /** @throws LabError 'input/invalid' if the lab has the maximum number of nodes, or a member without a container */
  async addMember(lab: string): Promise<{ readonly runId: string; readonly node: string }> {
    this.refuseBusy(lab);
    const { found, view } = await inspectLab(this.deps, lab);
    const max = knownRecipeOf(this.deps.recipes, labelledRequest(lab, found), found)?.info.maxNodes;
    const node = freeNode(found, membersWithoutContainer(found, view), max);
    const runId = await this.change(
      { kind: 'add-node', lab, title: `Add ${node} to ${lab}`, asRemedy: { do: 'add-member' } },
      (plans) => plans.addMember(lab, node),
    );
    return { runId, node };
  }

  /**
   * @throws LabError 'input/unknown' | 'input/invalid' (a database would lose its quorum), before anything is changed
   */
  async removeMember(lab: string, node: string, force: boolean): Promise<{ readonly runId: string }> {
    const found = await this.deps.labs.find(lab);
    const isThere = found.nodes.some((one) => one.node === node);
    if (!isThere && !membersWithoutContainer(found, (await inspectLab(this.deps, lab)).view).includes(node))
      throw unknownNode(lab, node, found.nodes);
    const plan = (plans: Plans) => plans.removeMember(lab, { node, force });
    const asRemedy = { do: 'remove-member', node, ...(force ? { force } : {}) } as const;
    return {
      runId: await this.change({ kind: 'remove-node', lab, title: `Remove ${node} from ${lab}`, asRemedy }, plan),
    };
  }

  /** @throws LabError as {@link removeMember} */
  async replaceMember(lab: string, node: string, force: boolean): Promise<{ readonly runId: string }> {
    const asRemedy = { do: 'replace-member', node, ...(force ? { force } : {}) } as const;
    const run = { kind: 'remove-node', lab, title: replaceTitle(lab, node), asRemedy } as const;
    return { runId: await this.change(run, (plans, deps) => planReplace(deps, plans, lab, { node, force })) };
  }

  /** See `RecipeAction.caution`. @throws LabError 'input/*' */
  async caution(lab: string, asked: ActionInput): Promise<string | null> {
    return (await this.#plansOf(lab)).caution(lab, asked);
  }

  /** Runs an action of the recipe. @throws LabError 'input/*' before anything runs */
  async action(lab: string, asked: ActionInput): Promise<{ readonly runId: string }> {
    const { title } = await (await this.#plansOf(lab)).readAction(lab, asked);
    const asRemedy = actionRemedy(asked.action, asked.node ?? undefined);
    return { runId: await this.change({ kind: 'action', lab, title, asRemedy }, (plans) => plans.action(lab, asked)) };
  }

  /** Ids of the actions that can be started now on a node, or without a node for the whole lab. */
  async possibleActions(lab: string, node: string | null): Promise<readonly string[]> {
    return (await this.#plansOf(lab)).possibleActions(lab, node);
  }

  /** Removes everything with the lab's label. */
  async destroy(lab: string, keepSnapshots = false): Promise<{ readonly runId: string }> {
    const ended = async () => {
      await this.deps.trials?.destroyed(lab);
      await this.deps.openChanges?.forget(lab);
      await this.deps.onDestroyed?.(lab);
    };
    const plan: Prepare = async (plans, deps) => {
      await this.deps.trials?.announce(deps, lab, 'destroy');
      return { ...(await plans.destroy(lab, keepSnapshots)), ended };
    };
    return { runId: await this.begin(lab, plan, { always: true }) };
  }

  /** The snapshots of one lab or of all labs, newest first. Includes those of destroyed labs. */
  snapshots(lab?: string): Promise<readonly Snapshot[]> {
    return listSnapshots(this.deps.engine, this.deps.recipes, lab);
  }

  /** Saves all nodes of a lab at the same moment. @throws LabError 'input/*' before anything is saved */
  async takeSnapshot(
    lab: string,
    asked?: string,
    force = false,
  ): Promise<{ readonly runId: string; readonly name: string }> {
    this.refuseBusy(lab);
    const engine = await this.deps.engine.of(lab);
    await refuseDuringProof(engine, lab);
    await clearInterrupted(engine, lab);
    const name = await nameOfNew(engine, lab, asked);
    const runId = await this.change(
      { kind: 'take-snapshot', lab, title: takeTitle(lab, name), snapshot: name },
      (_plans, deps) => planTake(deps, lab, name, force),
    );
    return { runId, name };
  }

  /**
   * Replaces a lab by a snapshot, or creates it again if it was destroyed.
   * @throws LabError 'input/*' | 'engine/*' before anything is changed
   */
  async restoreSnapshot(lab: string, name: string): Promise<{ readonly runId: string }> {
    const plan: Prepare = async (_plans, deps) => {
      const planned = await planRestore(deps, lab, name);
      await this.deps.trials?.announce(deps, lab, 'restore-snapshot');
      return planned;
    };
    return { runId: await this.begin(lab, plan) };
  }

  /** @throws LabError 'input/unknown', 'lab/busy' */
  async removeSnapshot(lab: string, name: string): Promise<void> {
    this.refuseBusy(lab);
    const engine = await this.deps.engine.of(lab);
    await engine.snapshots.remove(await findSnapshot(engine, lab, name));
  }

  /** Gives disks a fault, or cuts the power of nodes. @throws LabError 'input/*' before anything is changed */
  async breakDisks(lab: string, asked: DiskBreak): Promise<{ readonly runId: string }> {
    const run = { kind: 'action', lab, title: diskTitle(asked.fault, listed(asked.nodes)) } as const;
    const plan: Prepare = async (_plans, deps) => {
      const steps = () => breakSteps(deps, lab, asked);
      return { ...run, steps: await steps(), replan: steps, closeTerminals: () => 0 };
    };
    return { runId: await this.change(run, plan) };
  }

  /** See {@link guardStop} and {@link guardReturn}. */
  async guardNodes(lab: string, action: NodeAction, nodes?: readonly string[]): Promise<void> {
    const deps = await this.depsOf(lab);
    await (action === 'stop' ? guardStop(deps, lab, nodes) : guardReturn(deps, lab, action, nodes));
  }

  /** See {@link guardLinks}. */
  async guardLinks(lab: string, edit: LinkEdit, howToForce: string): Promise<boolean> {
    return guardLinks(await this.depsOf(lab), lab, edit, howToForce);
  }

  /**
   * For a change without a run.
   * @throws LabError 'lab/busy' while a trial of any process would take it for the effect of its faults
   */
  async refuseDuringTrial(lab: string): Promise<void> {
    await this.deps.trials?.refuseWhileRunning(await this.depsOf(lab), lab);
  }

  /** The plan of a lab, or of a recipe's default lab, as a POSIX shell script. */
  async script(target: Parameters<typeof labScript>[2]): Promise<string> {
    return labScript(this.deps, this.subnets, target);
  }

  /**
   * Starts a run whose plan depends on the nodes.
   * @param run its title is for the time until it is planned
   * @returns its id
   */
  change(run: Pick<RunPlan, 'kind' | 'lab' | 'title' | 'snapshot' | 'asRemedy'>, plan: Prepare): Promise<string> {
    const { lab, asRemedy } = run;
    return this.begin(lab, async (plans, deps) => {
      await refuseDuringProof(deps.engine, lab);
      await this.deps.trials?.refuseWhileRunning(deps, lab);
      await this.deps.trials?.announce(deps, lab, run.kind);
      const planned = await planWhenIdle(deps, run, () => plan(plans, deps));
      await forgetRestore(deps.engine, lab);
      await this.deps.trials?.changed(deps, lab);
      await noteOpenChange(deps, lab, planned);
      return asRemedy === undefined ? planned : { ...planned, asRemedy };
    });
  }

  /** Also refuses the names of labs that are being deployed and are not in the engine yet. */
  #read(input: RequestInput, names: readonly string[]): LabRequest {
    return readRequest(input, { recipes: this.deps.recipes, taken: [...names, ...this.busyLabs()] });
  }

  #engineFor(request: LabRequest): Promise<Engine> {
    const forms = recipeOf(this.deps.recipes, request).formsCluster?.(request) ?? true;
    return engineFor(this.deps.engine, { request, forms, plan: () => planDeploy(this.deps, this.subnets, request) });
  }

  async #plansOf(lab: string): Promise<Plans> {
    return new Plans(await this.depsOf(lab), this.subnets);
  }
}
