import { LabError } from '../../../../shared/errors.ts';
import { withClientsAsNodes } from '../../../../shared/model/client-node.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { resolveTargets } from '../../../../shared/verdict/targets.ts';
import { findRole } from '../../../../shared/model/role-words.ts';
import type { ScheduleStep } from './file/schedule.ts';
import type { StepTaskContext } from '../../../core/steps/step.ts';
import type { TrialStage } from '../trial-stage.ts';
import { listPartitionSides } from '../faults/failover-driver.ts';
import type { Trial } from '../trial.ts';

/** How long a step waits for some node to have the role that the step names. An election can take half of that time. */
const roleTimeoutMs = 60_000;

/**
 * Resolves the node selectors in an experiment's steps. A selector is a node name, a role such as `leader`, or an alias
 * that an earlier step defined with the key `as`. It can also be a zone, which keeps its name here.
 */
export class RoleResolver {
  readonly #nodeByAlias = new Map<string, string>();

  constructor(
    private readonly stage: TrialStage,
    private readonly trial: Trial,
  ) {}

  /**
   * Returns the names of a step's nodes according to the current roles, and records the step's alias. If a role that
   * the step names is vacant, for example during an election, this waits.
   * @throws LabError 'step/timeout' if no node gets the role in time
   */
  async resolveStepNodes(step: ScheduleStep, task: StepTaskContext): Promise<readonly string[]> {
    const { stage, trial } = this;
    const selectors = step.nodes.map((selector) => this.#nodeByAlias.get(selector) ?? selector);
    let nodes = selectors;
    // Stores the resolved names in `nodes` and returns null, or returns why they cannot be resolved yet.
    const tryResolve = (view: LabView) => {
      const context = {
        database: trial.lab.canary.database,
        sides: listPartitionSides(trial, view),
        // In a split brain, the role `leader` means this node.
        preferredSplitLeader: trial.findLeader(view),
      };
      try {
        nodes = resolveTargets(withClientsAsNodes(view), selectors, context).map(({ node }) => node);
        return null;
      } catch (error) {
        if (!(error instanceof LabError)) throw error;
        return error.message;
      }
    };
    const namesRole = selectors.some((selector) => findRole(selector, trial.lab.recipe.info.databases) !== undefined);
    if (namesRole) {
      // Inspect the lab first, because the cached view could be from before the previous fault.
      let unmetReason = tryResolve(await stage.inspectLab());
      if (unmetReason) unmetReason = await stage.waitWithProgress(task, roleTimeoutMs, tryResolve);
      if (unmetReason !== null) throw new LabError('step/timeout', `After ${roleTimeoutMs / 1000} s: ${unmetReason}`);
    }
    const { as: alias } = step;
    if (alias !== undefined && nodes[0] !== undefined) this.#nodeByAlias.set(alias, nodes[0]);
    return nodes;
  }
}
