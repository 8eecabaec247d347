import type { DrillAsked } from '../../shared/model/drill.ts';
import { LabError } from '../../shared/errors.ts';
import type {
  ExperimentAsked,
  ExperimentCard,
  ExperimentPreview,
  ExperimentSource,
} from '../../shared/model/experiment.ts';
import { proofTitle, type ProofAsked, type ProofPreview } from '../../shared/model/proof.ts';
import type { FollowUp, LabRequest, RequestInput } from '../../shared/model/request.ts';
import type { RunKind } from '../../shared/model/run.ts';
import { takeTitle, type Snapshot } from '../../shared/model/snapshot.ts';
import type { Engine } from '../engines/engine.ts';
import { cardOf, readShipped } from '../trials/experiment/file/sources.ts';
import { labelledRequest } from '../labs/lab-view.ts';
import { membersWithoutContainer } from '../labs/left-behind.ts';
import { readRequest } from '../requests/request.ts';
import { unknownNode } from '../lib/unknown.ts';
import { clearInterrupted, findSnapshot, forgetRestore, listSnapshots, nameOfNew } from './snapshots/snapshot-store.ts';
import { refuseDuringProof } from './snapshots/of-proofs.ts';
import { planRestore } from './snapshots/restore.ts';
import { planTake } from './snapshots/take.ts';
import type { ActionInput } from '../requests/read-next.ts';
import { engineFor } from './engine-for.ts';
import { takenNames } from './engine-names.ts';
import { refuseDuringExperiment } from '../trials/experiment/plan-experiment.ts';
import { fittingExperiments, previewExperiment } from '../trials/experiment/preview.ts';
import { freeNode } from './free-node.ts';
import { guardReturn } from './guard-return.ts';
import type { NodeAction } from '../../shared/model/node-action.ts';
import { labScript, planDeploy } from './lab-script.ts';
import { LiveRuns, type Prepare } from './live-runs.ts';
import { Plans } from './plans.ts';
import { planProof } from '../trials/proof/plan-proof.ts';
import { previewProof } from '../trials/proof/preview.ts';
import { emptyLab, inspectLab } from './read-lab.ts';
import { planWhenIdle } from './recovery/running-commands.ts';
import { refuseUnapproved } from './approval.ts';
import { knownRecipeOf, recipeOf } from '../recipes/catalogue.ts';

/** Everything that users can ask to be changed in a lab. */
export class Runs extends LiveRuns {
  /** Checks a request and its plan, and fills in its defaults, without creating anything. @throws LabError 'input/*' | 'engine/*' */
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
   * Completes a lab after its backend was killed, or after a failed run. Then runs the remaining actions after the deploy.
   * @param from number of the action to continue with, starting with 1. By default the first one that has not run
   * @throws LabError 'input/invalid' with field `from` if an action was interrupted, because the user has to decide about it
   */
  async finish(lab: string, from?: number): Promise<{ readonly runId: string }> {
    const runId = await this.begin(lab, async (plans, deps) => {
      await refuseDuringProof(deps.engine, lab, 'running');
      return planWhenIdle(deps, { kind: 'finish', lab, title: `Finish ${lab}` }, () => plans.finish(lab, from));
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
    const runId = await this.#change('add-node', lab, `Add ${node} to ${lab}`, (plans) => plans.addMember(lab, node));
    return { runId, node };
  }

  /** @throws LabError 'input/unknown' | 'input/invalid' (a database would lose its quorum), before anything is changed */
  async removeMember(lab: string, node: string, force: boolean): Promise<{ readonly runId: string }> {
    const found = await this.deps.labs.find(lab);
    const isThere = found.nodes.some((one) => one.node === node);
    if (!isThere && !membersWithoutContainer(found, (await inspectLab(this.deps, lab)).view).includes(node))
      throw unknownNode(lab, node, found.nodes);
    const plan = (plans: Plans) => plans.removeMember(lab, node, force);
    return { runId: await this.#change('remove-node', lab, `Remove ${node} from ${lab}`, plan) };
  }

  /** Runs an action of the recipe. @throws LabError 'input/*' before anything runs */
  async flow(lab: string, asked: ActionInput): Promise<{ readonly runId: string }> {
    const { title } = await (await this.#plansOf(lab)).readAction(lab, asked);
    return { runId: await this.#change('flow', lab, title, (plans) => plans.flow(lab, asked)) };
  }

  /** Ids of the actions that can be started now on a node, or without a node for the whole lab. */
  async possibleActions(lab: string, node: string | null): Promise<readonly string[]> {
    return (await this.#plansOf(lab)).possibleActions(lab, node);
  }

  /** Breaks a node, and measures how long writes stop. @throws LabError 'input/*' before anything is broken */
  async drill(lab: string, asked: DrillAsked): Promise<{ readonly runId: string }> {
    return { runId: await this.#change('drill', lab, `Drill on ${lab}`, (plans) => plans.drill(lab, asked)) };
  }

  /** Repairs the node that a drill left broken. The new run shows the same drill. @throws LabError 'input/invalid' if no node is broken */
  async repair(runId: string): Promise<{ readonly runId: string }> {
    const run = this.runOf(runId);
    this.refuseBusy(run.lab);
    const { after } = run;
    if (after === null || run.view().drill?.restored !== false)
      throw new LabError('input/invalid', 'No node of this run is broken.', { field: 'runId' });
    return { runId: await this.begin(run.lab, () => Promise.resolve(after)) };
  }

  /** The experiments that are part of Quorate: all, or those that can run in a lab. */
  async experiments(lab?: string): Promise<readonly ExperimentCard[]> {
    if (lab === undefined) return (await readShipped()).map(cardOf);
    return fittingExperiments(await this.depsOf(lab), lab);
  }

  /** What an experiment would do, or its mistakes. @throws LabError 'input/*' */
  async previewExperiment(lab: string, source: ExperimentSource): Promise<ExperimentPreview> {
    return previewExperiment(await this.depsOf(lab), lab, source);
  }

  /** Runs a schedule of faults while a client on every node writes. @throws LabError 'input/*' | 'lab/busy' before anything is changed */
  async experiment(lab: string, asked: ExperimentAsked): Promise<{ readonly runId: string }> {
    return {
      runId: await this.#change('experiment', lab, `Experiment on ${lab}`, (plans) => plans.experiment(lab, asked)),
    };
  }

  /** @throws LabError that {@link prove} would throw */
  async previewProof(lab: string, asked: Omit<ProofAsked, 'limit'>): Promise<ProofPreview> {
    this.refuseBusy(lab);
    return previewProof(await this.depsOf(lab), lab, asked);
  }

  /** Tests the headline with real kills and writes. @throws LabError 'input/*' | 'engine/refused' before anything is changed */
  async prove(lab: string, asked: ProofAsked): Promise<{ readonly runId: string }> {
    return { runId: await this.#change('prove', lab, proofTitle(lab), (_plans, deps) => planProof(deps, lab, asked)) };
  }

  /** Removes everything with the lab's label. */
  async destroy(lab: string, keepSnapshots = false): Promise<{ readonly runId: string }> {
    return { runId: await this.begin(lab, (plans) => plans.destroy(lab, keepSnapshots), { always: true }) };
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
    const runId = await this.#change(
      'take-snapshot',
      lab,
      takeTitle(lab, name),
      (_plans, deps) => planTake(deps, lab, name, force),
      { snapshot: name },
    );
    return { runId, name };
  }

  /** Replaces a lab by a snapshot, or creates it again if it was destroyed. @throws LabError 'input/*' | 'engine/*' before anything is changed */
  async restoreSnapshot(lab: string, name: string): Promise<{ readonly runId: string }> {
    return { runId: await this.begin(lab, (_plans, deps) => planRestore(deps, lab, name)) };
  }

  /** @throws LabError 'input/unknown', 'lab/busy' */
  async removeSnapshot(lab: string, name: string): Promise<void> {
    this.refuseBusy(lab);
    const engine = await this.deps.engine.of(lab);
    await engine.snapshots.remove(await findSnapshot(engine, lab, name));
  }

  /** See {@link guardReturn}. */
  async guardReturn(lab: string, action: NodeAction, nodes?: readonly string[]): Promise<void> {
    await guardReturn(await this.depsOf(lab), lab, action, nodes);
  }

  /** Its report would show faults that no longer acted. @throws LabError 'lab/busy' while an experiment runs, in any process */
  async refuseDuringExperiment(lab: string): Promise<void> {
    if (this.open().some((run) => run.lab === lab && run.experiment !== undefined)) this.refuseBusy(lab);
    await refuseDuringExperiment(await this.depsOf(lab), lab);
  }

  /** The plan of a lab, or of a recipe's default lab, as a POSIX shell script. */
  async script(target: Parameters<typeof labScript>[2]): Promise<string> {
    return labScript(this.deps, this.subnets, target);
  }

  /** Starts a run whose plan depends on the nodes. @param title for the time until it is planned */
  #change(
    kind: RunKind,
    lab: string,
    title: string,
    plan: Prepare,
    more: { readonly snapshot?: string } = {},
  ): Promise<string> {
    return this.begin(lab, async (plans, deps) => {
      await refuseDuringProof(deps.engine, lab);
      await refuseDuringExperiment(deps, lab);
      const planned = await planWhenIdle(deps, { kind, lab, title, ...more }, () => plan(plans, deps));
      await forgetRestore(deps.engine, lab);
      return planned;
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
