import { LabError } from '../../../shared/errors.ts';
import type { DrillAsked } from '../../../shared/model/drill.ts';
import type {
  ExperimentAsked,
  ExperimentCard,
  ExperimentPreview,
  ExperimentSource,
} from '../../../shared/model/experiment.ts';
import { proofTitle, type ProofAsked, type ProofPreview } from '../../../shared/model/proof.ts';
import type { Runs } from '../../core/runs/runs.ts';
import { planDrill } from './drill/plan-drill.ts';
import { cardOf, readShipped, readSource, type NamedExperiment } from './experiment/file/sources.ts';
import { planExperiment } from './experiment/plan-experiment.ts';
import { fittingExperiments, previewExperiment } from './experiment/preview.ts';
import type { OpenTrials } from './open-trials.ts';
import { previewProof } from './proof/preview.ts';
import { planProof } from './proof/proof.ts';
import type { Results } from './results.ts';
import { upgradeId } from '../../../shared/model/recipe.ts';
import { requestOf } from '../../core/labs/request-of.ts';
import { recipeOf } from '../../core/recipes/catalogue.ts';
import { forceParameter } from '../../core/recipes/losses.ts';
import type { ActionInput } from '../../core/requests/read-next.ts';
import type { Plans } from '../../core/runs/plans.ts';
import { upgradeExperiment } from './experiment/upgrade.ts';
import { planReplace } from '../../core/runs/replace-member.ts';

/** Where trials store their rollback records and their results. */
export interface TrialStores {
  readonly open: OpenTrials;
  readonly results: Pick<Results, 'keepDrill' | 'keepExperiment' | 'keepProof'>;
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
  ) {}

  /**
   * Breaks a node, and measures how long writes stop.
   * @throws LabError 'input/*' | 'lab/busy' before anything is broken
   */
  async drill(lab: string, request: DrillAsked): Promise<StartedRun> {
    const run = { kind: 'drill', lab, title: `Drill on ${lab}` } as const;
    return { runId: await this.runs.change(run, (_plans, deps) => planDrill(deps, lab, request, this.stores)) };
  }

  /**
   * Repairs the node that a drill left broken. The new run shows the same drill.
   * @throws LabError 'input/invalid' if no node is broken
   */
  async repair(runId: string): Promise<StartedRun> {
    const run = this.runs.runOf(runId);
    this.runs.refuseBusy(run.lab);
    const { after: repairPlan } = run;
    if (repairPlan === null) throw new LabError('input/invalid', 'No node of this run is broken.', { field: 'runId' });
    const { kind, lab, title } = repairPlan;
    return { runId: await this.runs.change({ kind, lab, title }, () => Promise.resolve(repairPlan)) };
  }

  /** Lists the built-in experiments: all of them, or those that can run in `lab`. */
  async experiments(lab?: string): Promise<readonly ExperimentCard[]> {
    if (lab === undefined) return (await readShipped()).map(cardOf);
    return fittingExperiments(await this.runs.depsOf(lab), lab);
  }

  /** Returns what an experiment would do, or its validation errors. @throws LabError 'input/*' */
  async previewExperiment(lab: string, source: ExperimentSource): Promise<ExperimentPreview> {
    return previewExperiment(await this.runs.depsOf(lab), lab, source);
  }

  /**
   * Runs a schedule of faults while a client on every node writes.
   * @throws LabError 'input/*' | 'lab/busy' before anything is changed
   */
  experiment(lab: string, { source, force }: ExperimentAsked): Promise<StartedRun> {
    return this.#startExperiment(lab, force, () => readSource(source));
  }

  /**
   * Starts an upgrade of all nodes, as an experiment in which clients write. Returns null if the input is another
   * action, names a single node, or the recipe has no versions.
   * @throws LabError as {@link experiment}
   */
  async upgradeAll(lab: string, { action, node, settings = {} }: ActionInput): Promise<StartedRun | null> {
    if (action !== upgradeId || node !== undefined) return null;
    const deps = await this.runs.depsOf(lab);
    const found = await deps.labs.find(lab);
    const { versions } = recipeOf(deps.recipes, requestOf(lab, found), found);
    if (versions === undefined) return null;
    const force = String(settings[forceParameter.key]) === 'true';
    return this.#startExperiment(lab, force, async (plans) =>
      upgradeExperiment(versions, { ...(await plans.actionRequest(lab)), node: null, settings }),
    );
  }

  async #startExperiment(
    lab: string,
    force: boolean,
    readExperiment: (plans: Plans) => Promise<NamedExperiment>,
  ): Promise<StartedRun> {
    const runId = await this.runs.change(
      { kind: 'experiment', lab, title: `Experiment on ${lab}` },
      async (plans, deps) =>
        planExperiment(deps, lab, await readExperiment(plans), {
          ...this.stores,
          force,
          planAction: (request) => plans.actionSteps(lab, request),
          planReplace: (node) => planReplace(deps, plans, lab, { node, force }),
        }),
    );
    return { runId };
  }

  /** Returns what a proof would do, without changing the lab. @throws LabError that {@link prove} would throw */
  async previewProof(lab: string, request: Omit<ProofAsked, 'limit'>): Promise<ProofPreview> {
    this.runs.refuseBusy(lab);
    return previewProof(await this.runs.depsOf(lab), lab, request, this.stores.open);
  }

  /**
   * Starts a proof, which tests the lab's headline with real kills and writes.
   * @throws LabError 'input/*' | 'engine/refused' | 'lab/busy' before anything is changed
   */
  async prove(lab: string, request: ProofAsked): Promise<StartedRun> {
    const run = { kind: 'prove', lab, title: proofTitle(lab) } as const;
    return { runId: await this.runs.change(run, (_plans, deps) => planProof(deps, run, request, this.stores)) };
  }
}
