import { LabError } from '../../../../shared/errors.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { resolveNodes } from '../../../../shared/verdict/roles.ts';
import { roleOf } from '../../../../shared/model/role-words.ts';
import type { ScheduleStep } from './file/schedule.ts';
import type { Task } from '../../../core/steps/step.ts';
import type { Stage } from '../stage.ts';
import { sidesIn } from '../faults/takeover.ts';
import type { Trial } from '../trial.ts';

/** How long a step waits for a node with the role that it names, in ms. An election can take half of that. */
const roleLimit = 60_000;

/** Finds the nodes that the steps of a schedule mean. */
export class Roles {
  readonly #named = new Map<string, string>();

  constructor(
    private readonly stage: Stage,
    private readonly trial: Trial,
  ) {}

  /** The names of a step's nodes, by their roles now. @throws LabError 'step/timeout' if no node gets a role */
  async nodesOf(step: ScheduleStep, task: Task): Promise<readonly string[]> {
    const { stage, trial } = this;
    const words = step.nodes.map((word) => this.#named.get(word) ?? word);
    let nodes = words;
    const unmet = (view: LabView) => {
      const context = {
        database: trial.lab.canary.database,
        sides: sidesIn(trial, view),
        inSplit: trial.leaderIn(view),
      };
      try {
        nodes = resolveNodes(view, words, context).map(({ node }) => node);
        return null;
      } catch (error) {
        if (!(error instanceof LabError)) throw error;
        return error.message;
      }
    };
    if (words.some((word) => roleOf(word, trial.lab.recipe.info.databases) !== undefined)) {
      // Otherwise the view could be from before the previous fault.
      const why = unmet(await stage.look()) && (await stage.waitFor(task, roleLimit, unmet));
      if (why !== null) throw new LabError('step/timeout', `After ${roleLimit / 1000} s: ${why}`);
    }
    if (step.as !== undefined && nodes[0] !== undefined) this.#named.set(step.as, nodes[0]);
    return nodes;
  }
}
