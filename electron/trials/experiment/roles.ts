import { LabError } from '../../../shared/errors.ts';
import { labLinks, sidesOf } from '../../../shared/links/reach.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { resolveNodes } from '../../../shared/verdict/roles.ts';
import { roleOf } from '../../../shared/model/role-words.ts';
import { usableNodes } from './file/check-steps.ts';
import type { ScheduleStep } from './file/schedule.ts';
import type { Task } from '../../steps/step.ts';
import type { Stage } from './stage.ts';

/** How long a step waits for a node with the role that it names, in ms. An election can take half of that. */
const roleLimit = 60_000;

/** The nodes with a client that run and are connected, in groups that reach each other, the largest first. */
export function sidesIn({ record }: Stage, view: LabView): readonly (readonly string[])[] {
  const nodes = usableNodes(view).filter((node) => record.clients.includes(node));
  return sidesOf(labLinks(view), nodes).toSorted((a, b) => b.length - a.length);
}

/** Finds the nodes that the steps of a schedule mean. */
export class Roles {
  readonly #named = new Map<string, string>();

  constructor(private readonly stage: Stage) {}

  /** The names of a step's nodes, by their roles now. @throws LabError 'step/timeout' if no node gets a role */
  async nodesOf(step: ScheduleStep, task: Task): Promise<readonly string[]> {
    const { stage } = this;
    const words = step.nodes.map((word) => this.#named.get(word) ?? word);
    let nodes = words;
    const unmet = (view: LabView) => {
      const context = {
        database: stage.lab.canary.database,
        sides: sidesIn(stage, view),
        inSplit: stage.leaderIn(view),
      };
      try {
        nodes = resolveNodes(view, words, context).map(({ node }) => node);
        return null;
      } catch (error) {
        if (!(error instanceof LabError)) throw error;
        return error.message;
      }
    };
    if (words.some((word) => roleOf(word, stage.lab.recipe.info.databases) !== undefined)) {
      // Otherwise the view could be from before the previous fault.
      const why = unmet(await stage.look()) && (await stage.waitFor(task, roleLimit, unmet));
      if (why !== null) throw new LabError('step/timeout', `After ${roleLimit / 1000} s: ${why}`);
    }
    if (step.as !== undefined && nodes[0] !== undefined) this.#named.set(step.as, nodes[0]);
    return nodes;
  }
}
