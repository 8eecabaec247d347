import { LabError } from '../../../shared/errors.ts';
import { labLinks, sidesOf } from '../../../shared/links/reach.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { usableNodes } from './file/check-steps.ts';
import { roleOf, type ScheduleStep } from './file/schedule.ts';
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
    let nodes: readonly (string | undefined)[] = step.nodes.map((word) => this.#named.get(word) ?? word);
    if (step.nodes.some((word) => roleOf(word) !== undefined)) {
      const words = nodes;
      const unmet = (view: LabView) => {
        nodes = this.#withRoles(words, view);
        const missing = nodes.indexOf(undefined);
        return missing < 0 ? null : `no node is the ${step.nodes[missing]}`;
      };
      // Otherwise the view could be from before the previous fault.
      const why = unmet(await this.stage.look()) && (await this.stage.waitFor(task, roleLimit, unmet));
      if (why !== null) throw new LabError('step/timeout', `After ${roleLimit / 1000} s, ${why}.`);
    }
    const names = nodes.flatMap((node) => node ?? []);
    if (step.as !== undefined && names[0] !== undefined) this.#named.set(step.as, names[0]);
    return names;
  }

  /** Each `follower` is another node, first those of the largest side. */
  #withRoles(words: readonly (string | undefined)[], view: LabView): readonly (string | undefined)[] {
    const { stage } = this;
    const replicas = stage.databaseIn(view)?.replicas ?? [];
    const leader = stage.leaderIn(view);
    const follows = (node: string) =>
      replicas.some((one) => one.node === node && one.answers && one.leads !== true && one.kind !== 'spare');
    const followers = sidesIn(stage, view)
      .flat()
      .filter((node) => node !== leader && follows(node) && !words.includes(node));
    return words.map((word = '') => {
      const role = roleOf(word);
      return role === undefined ? word : role === 'leader' ? (leader ?? undefined) : followers.shift();
    });
  }
}
