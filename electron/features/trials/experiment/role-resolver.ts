import { LabError } from '../../../../shared/errors.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { resolveNodes } from '../../../../shared/verdict/roles.ts';
import { findRole } from '../../../../shared/model/role-words.ts';
import type { ScheduleStep } from './file/schedule.ts';
import type { StepTaskContext } from '../../../core/steps/step.ts';
import type { TrialStage } from '../trial-stage.ts';
import { listPartitionSides } from '../faults/failover-driver.ts';
import type { Trial } from '../trial.ts';

/** How long a step waits for a node to have the role that it names. An election can take half of that. */
const roleTimeoutMs = 60_000;

/**
 * Resolves the nodes of an experiment's steps, which can be node names, roles such as `leader`, or aliases that earlier
 * steps defined with `as`.
 */
export class RoleResolver {
  readonly #aliases = new Map<string, string>();

  constructor(
    private readonly stage: TrialStage,
    private readonly trial: Trial,
  ) {}

  /**
   * Returns the names of a step's nodes according to the current roles, and records the step's alias. If no node has a
   * role yet, for example during an election, it waits.
   * @throws LabError 'step/timeout' if no node gets the role in time
   */
  async resolveStepNodes(step: ScheduleStep, task: StepTaskContext): Promise<readonly string[]> {
    const { stage, trial } = this;
    const selectors = step.nodes.map((selector) => this.#aliases.get(selector) ?? selector);
    let nodes = selectors;
    // Stores the resolved names in `nodes`, or returns why they cannot be resolved yet.
    const tryResolve = (view: LabView) => {
      const context = {
        database: trial.lab.canary.database,
        sides: listPartitionSides(trial, view),
        // In a split brain, the role `leader` means this node.
        inSplit: trial.findLeader(view),
      };
      try {
        nodes = resolveNodes(view, selectors, context).map(({ node }) => node);
        return null;
      } catch (error) {
        if (!(error instanceof LabError)) throw error;
        return error.message;
      }
    };
    if (selectors.some((selector) => findRole(selector, trial.lab.recipe.info.databases) !== undefined)) {
      // Inspect the lab first, because the cached view could be from before the previous fault.
      let unmetReason = tryResolve(await stage.inspectLab());
      if (unmetReason) unmetReason = await stage.waitFor(task, roleTimeoutMs, tryResolve);
      if (unmetReason !== null) throw new LabError('step/timeout', `After ${roleTimeoutMs / 1000} s: ${unmetReason}`);
    }
    if (step.as !== undefined && nodes[0] !== undefined) this.#aliases.set(step.as, nodes[0]);
    return nodes;
  }
}
