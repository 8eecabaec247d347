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

/** What trials store. */
export interface TrialStores {
  readonly open: OpenTrials;
  readonly results: Pick<Results, 'keepDrill' | 'keepExperiment' | 'keepProof'>;
}

interface Started {
  readonly runId: string;
}

/**
 * The trials that users can ask for in their labs. Each is a run. A recipe test makes labs of its own, so the command
 * line starts it.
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
  async drill(lab: string, asked: DrillAsked): Promise<Started> {
    const run = { kind: 'drill', lab, title: `Drill on ${lab}` } as const;
    return { runId: await this.runs.change(run, (_plans, deps) => planDrill(deps, lab, asked, this.stores)) };
  }

  /**
   * Repairs the node that a drill left broken. The new run shows the same drill.
   * @throws LabError 'input/invalid' if no node is broken
   */
  async repair(runId: string): Promise<Started> {
    const run = this.runs.runOf(runId);
    this.runs.refuseBusy(run.lab);
    const { after } = run;
    if (after === null) throw new LabError('input/invalid', 'No node of this run is broken.', { field: 'runId' });
    const { kind, lab, title } = after;
    return { runId: await this.runs.change({ kind, lab, title }, () => Promise.resolve(after)) };
  }

  /** The experiments that are part of Quorate: all, or those that can run in a lab. */
  async experiments(lab?: string): Promise<readonly ExperimentCard[]> {
    if (lab === undefined) return (await readShipped()).map(cardOf);
    return fittingExperiments(await this.runs.depsOf(lab), lab);
  }

  /** What an experiment would do, or its mistakes. @throws LabError 'input/*' */
  async previewExperiment(lab: string, source: ExperimentSource): Promise<ExperimentPreview> {
    return previewExperiment(await this.runs.depsOf(lab), lab, source);
  }

  /**
   * Runs a schedule of faults while a client on every node writes.
   * @throws LabError 'input/*' | 'lab/busy' before anything is changed
   */
  experiment(lab: string, { source, force }: ExperimentAsked): Promise<Started> {
    return this.#experiment(lab, force, () => readSource(source));
  }

  /**
   * Upgrades all nodes while clients write. Null if another action is meant, or one node.
   * @throws LabError as {@link experiment}
   */
  async upgradeAll(lab: string, { action, node, settings = {} }: ActionInput): Promise<Started | null> {
    if (action !== upgradeId || node !== undefined) return null;
    const deps = await this.runs.depsOf(lab);
    const found = await deps.labs.find(lab);
    const { versions } = recipeOf(deps.recipes, requestOf(lab, found), found);
    if (versions === undefined) return null;
    const force = String(settings[forceParameter.key]) === 'true';
    return this.#experiment(lab, force, async (plans) =>
      upgradeExperiment(versions, { ...(await plans.actionRequest(lab)), node: null, settings }),
    );
  }

  async #experiment(lab: string, force: boolean, read: (plans: Plans) => Promise<NamedExperiment>): Promise<Started> {
    const runId = await this.runs.change(
      { kind: 'experiment', lab, title: `Experiment on ${lab}` },
      async (plans, deps) =>
        planExperiment(deps, lab, await read(plans), {
          ...this.stores,
          force,
          planAction: (asked) => plans.actionSteps(lab, asked),
          planReplace: (node) => planReplace(deps, plans, lab, { node, force }),
        }),
    );
    return { runId };
  }

  /** @throws LabError that {@link prove} would throw */
  async previewProof(lab: string, asked: Omit<ProofAsked, 'limit'>): Promise<ProofPreview> {
    this.runs.refuseBusy(lab);
    return previewProof(await this.runs.depsOf(lab), lab, asked, this.stores.open);
  }

  /**
   * Tests the headline with real kills and writes.
   * @throws LabError 'input/*' | 'engine/refused' | 'lab/busy' before anything is changed
   */
  async prove(lab: string, asked: ProofAsked): Promise<Started> {
    const run = { kind: 'prove', lab, title: proofTitle(lab) } as const;
    return { runId: await this.runs.change(run, (_plans, deps) => planProof(deps, run, asked, this.stores)) };
  }
}
