import { LabError } from '../../../shared/errors.ts';
import type { DrillParameters } from '../../../shared/model/drill.ts';
import type {
  ExperimentRequest,
  ExperimentCard,
  ExperimentPreview,
  ExperimentSource,
} from '../../../shared/model/experiment.ts';
import { proofTitle, type ProofParameters, type ProofPreview } from '../../../shared/model/proof.ts';
import type { Runs } from '../../core/runs/runs.ts';
import { planDrill } from './drill/plan-drill.ts';
import {
  toExperimentCard,
  readBuiltInExperiments,
  readExperimentSource,
  type NamedExperiment,
} from './experiment/file/sources.ts';
import { planExperiment } from './experiment/plan-experiment.ts';
import { listRunnableExperiments, previewExperiment } from './experiment/preview.ts';
import type { OpenTrials } from './open-trials.ts';
import { previewProof } from './proof/preview.ts';
import { planProof } from './proof/proof.ts';
import type { Results } from './results.ts';
import { upgradeId } from '../../../shared/model/recipe.ts';
import { readLabRequest } from '../../core/labs/read-lab-request.ts';
import { getLabRecipe } from '../../core/recipes/catalogue.ts';
import { forceParameter } from '../../core/recipes/losses.ts';
import type { ActionInput } from '../../core/requests/read-actions.ts';
import type { RunPlanner } from '../../core/runs/plans.ts';
import { buildUpgradeExperiment } from './experiment/upgrade.ts';
import { planReplace } from '../../core/runs/replace-member.ts';
import type { ApplicationRequest } from '../../../shared/model/application.ts';
import { defaultClientName } from '../../../shared/model/client-node.ts';
import { toZoneField } from '../../../shared/model/zone-layout.ts';
import type { Applications } from '../applications/applications.ts';
import { canWrite } from '../../../shared/verdict/can-write.ts';
import type { RunsDeps } from '../../core/runs/deps.ts';
import { isRollout, planRollout } from '../../core/runs/rollout/plan-rollout.ts';
import { planPlainRollout } from '../../core/runs/rollout/roll-node.ts';
import { buildRolloutExperiment } from './experiment/rollout.ts';

/** Where trials store their results, and the records from which an unfinished (open) trial is rolled back. */
export interface TrialStores {
  readonly openTrials: OpenTrials;
  readonly results: Pick<Results, 'storeDrill' | 'storeExperiment' | 'storeProof'>;
}

interface StartedRun {
  readonly runId: string;
}

/**
 * The service that starts drills, experiments, upgrades and proofs in a user's lab, each as a run. Recipe tests are not
 * here: they deploy their own labs, so the command line starts them.
 */
export class Trials {
  constructor(
    private readonly runs: Runs,
    private readonly stores: TrialStores,
    private readonly applications?: Pick<Applications, 'plan'>,
  ) {}

  /**
   * Breaks a node, and measures how long writes stop.
   * @throws LabError 'input/*' | 'lab/busy' before anything is broken
   */
  async startDrill(lab: string, request: DrillParameters): Promise<StartedRun> {
    const run = { kind: 'drill', lab, title: `Drill on ${lab}` } as const;
    return { runId: await this.runs.beginChange(run, (_planner, deps) => planDrill(deps, lab, request, this.stores)) };
  }

  /**
   * Starts a run that repairs the node that the drill `runId` left broken. It continues that drill's display.
   * @throws LabError 'input/invalid' if no node is broken
   */
  async repair(runId: string): Promise<StartedRun> {
    const run = this.runs.getRun(runId);
    this.runs.refuseBusy(run.lab);
    const { repairPlan } = run;
    if (repairPlan === null) throw new LabError('input/invalid', 'No node of this run is broken.', { field: 'runId' });
    await this.runs.requireLabOf(run);
    const { kind, lab, title } = repairPlan;
    return { runId: await this.runs.beginChange({ kind, lab, title }, () => Promise.resolve(repairPlan)) };
  }

  /** Lists the built-in experiments: all of them, or those that can run in `lab`. */
  async listExperiments(lab?: string): Promise<readonly ExperimentCard[]> {
    if (lab === undefined) return (await readBuiltInExperiments()).map(toExperimentCard);
    return listRunnableExperiments(await this.runs.getLabDeps(lab), lab);
  }

  /** Returns what an experiment would do, or its validation errors. @throws LabError 'input/*' */
  async previewExperiment(
    lab: string,
    source: ExperimentSource,
    application?: ApplicationRequest,
  ): Promise<ExperimentPreview> {
    const client = application && { name: application.name ?? defaultClientName, ...toZoneField(application.zone) };
    return previewExperiment(await this.runs.getLabDeps(lab), lab, source, client);
  }

  /**
   * Runs a schedule of faults while a client on every node writes.
   * @throws LabError 'input/*' | 'lab/busy' before anything is changed
   */
  startExperiment(lab: string, { source, force, application }: ExperimentRequest): Promise<StartedRun> {
    return this.#startExperiment(lab, force, () => readExperimentSource(source), application);
  }

  /**
   * Starts an upgrade of all nodes, as an experiment in which clients write. Returns null if the input is another
   * action, if it names a single node, or if the recipe has no versions.
   * @throws LabError as {@link startExperiment}
   */
  async upgradeAll(lab: string, { action, node, settings = {} }: ActionInput): Promise<StartedRun | null> {
    if (action !== upgradeId || node !== undefined) return null;
    const deps = await this.runs.getLabDeps(lab);
    const foundLab = await deps.labs.requireResources(lab);
    const { versions } = getLabRecipe(deps.recipes, readLabRequest(lab, foundLab), foundLab);
    if (versions === undefined) return null;
    const force = String(settings[forceParameter.key]) === 'true';
    return this.#startExperiment(lab, force, async (planner) =>
      buildUpgradeExperiment(versions, { ...(await planner.readActionContext(lab)), node: null, settings }),
    );
  }

  /**
   * Starts to roll a lab onto another layer. For all nodes, that is an experiment in which clients write, unless they
   * cannot. Returns null if the input is another action.
   * @throws LabError as {@link startExperiment}
   */
  async upgradeLayer(lab: string, input: ActionInput): Promise<StartedRun | null> {
    if (!(await isRollout(await this.runs.getLabDeps(lab), lab, input))) return null;
    const kind = input.node === undefined ? 'experiment' : 'action';
    const runId = await this.runs.beginChange({ kind, lab, title: `Upgrade ${lab}` }, async (planner, deps) => {
      const rollout = await planRollout(deps, lab, input);
      const { recipe, view } = rollout.lab;
      const hasClients =
        kind === 'experiment' && recipe.canary !== undefined && view !== null && canWrite(view, []).canWrite;
      if (!hasClients) return planPlainRollout(deps, rollout);
      return planExperiment(
        deps,
        lab,
        buildRolloutExperiment(rollout),
        this.#getExperimentOptions(deps, planner, lab, rollout.force),
      );
    });
    return { runId };
  }

  #getExperimentOptions(deps: RunsDeps, planner: RunPlanner, lab: string, force: boolean) {
    return {
      ...this.stores,
      force,
      planAction: (request: ActionInput) => planner.planActionSteps(lab, request),
      planReplace: (node: string) => planReplace(deps, planner, lab, { node, force, wasWiped: true }),
    };
  }

  async #startExperiment(
    lab: string,
    force: boolean,
    readExperiment: (planner: RunPlanner) => Promise<NamedExperiment>,
    applicationRequest?: ApplicationRequest,
  ): Promise<StartedRun> {
    const runId = await this.runs.beginChange(
      { kind: 'experiment', lab, title: `Experiment on ${lab}` },
      async (planner, deps) =>
        planExperiment(deps, lab, await readExperiment(planner), {
          ...this.#getExperimentOptions(deps, planner, lab, force),
          application: applicationRequest && (await this.applications?.plan(lab, applicationRequest)),
        }),
    );
    return { runId };
  }

  /** Returns what a proof would do, without changing the lab. @throws LabError that {@link startProof} would throw */
  async previewProof(lab: string, request: Omit<ProofParameters, 'limit'>): Promise<ProofPreview> {
    this.runs.refuseBusy(lab);
    return previewProof(await this.runs.getLabDeps(lab), lab, request, this.stores.openTrials);
  }

  /**
   * Starts a proof, which tests the lab's headline with real kills and writes.
   * @throws LabError 'input/*' | 'engine/refused' | 'lab/busy' before anything is changed
   */
  async startProof(lab: string, request: ProofParameters): Promise<StartedRun> {
    const run = { kind: 'prove', lab, title: proofTitle(lab) } as const;
    return { runId: await this.runs.beginChange(run, (_planner, deps) => planProof(deps, run, request, this.stores)) };
  }
}
