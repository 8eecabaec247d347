import { LabError } from '../../../../shared/errors.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { NodeSelector } from '../../../core/recipes/troubles/trouble.ts';
import type { LabRoles } from './roles.ts';
import type { Setting } from '../../../../shared/model/request.ts';

/**
 * Maps the roles in a trouble's definition to nodes: `leader`, `follower`, `other` (a second follower), `followers`,
 * `all`, and `entry` (the nodes through which clients connect). The roles are those that the nodes had in the healthy
 * lab, so they do not shift while the trouble is staged.
 */
export class RoleAssignment {
  readonly #leader: string | undefined;
  readonly #followers: readonly string[];

  constructor(
    private readonly view: LabView,
    { leader, followers }: Pick<LabRoles, 'leader' | 'followers'>,
  ) {
    // In a leaderless database, an arbitrary node stands in for the leader.
    this.#leader = leader ?? followers.at(-1);
    this.#followers = followers.filter((node) => node !== this.#leader);
  }

  /**
   * Returns the nodes that a selector (a role or a node's name) stands for.
   * @throws LabError 'input/invalid' if the lab has no such node
   */
  requireNodes(selector: NodeSelector): readonly string[] {
    const nodes = this.#selectNodes(selector).flatMap((node) => node ?? []);
    if (nodes.length > 0) return nodes;
    throw new LabError('input/invalid', `The trouble needs the node "${selector}", which its lab does not have.`);
  }

  /** The variables for a script, e.g. `follower` and `followerAddress`. A variable is `''` if no node has that role. */
  get scriptVariables(): Readonly<Record<string, string>> {
    return Object.fromEntries(
      (['leader', 'follower', 'other'] as const).flatMap((selector) => {
        const [node = ''] = this.#selectNodes(selector);
        const address = this.view.nodes.find(({ name }) => name === node)?.addresses[0]?.address ?? '';
        return [
          [selector, node],
          [`${selector}Address`, address],
        ];
      }),
    );
  }

  /** Replaces setting values such as `$leader` with the node's name or address. */
  substituteVariables(settings: Readonly<Record<string, Setting>>): Readonly<Record<string, Setting>> {
    const valueByVariable = new Map<Setting, string>(
      Object.entries(this.scriptVariables).map(([key, value]) => [`$${key}`, value]),
    );
    return Object.fromEntries(
      Object.entries(settings).map(([key, value]) => [key, valueByVariable.get(value) ?? value]),
    );
  }

  /** Returns the nodes that a selector stands for. A role for a single node gives `[undefined]` if no node has it. */
  #selectNodes(selector: NodeSelector): readonly (string | undefined)[] {
    const listNames = (matches: (node: LabView['nodes'][number]) => boolean) =>
      this.view.nodes.filter(matches).map(({ name }) => name);
    if (selector === 'leader') return [this.#leader];
    if (selector === 'follower') return [this.#followers[0]];
    if (selector === 'other') return [this.#followers[1]];
    if (selector === 'followers') return this.#followers;
    if (selector === 'all') return listNames(({ auxiliary }) => auxiliary === undefined);
    if (selector === 'entry') return listNames(({ entry }) => entry === true);
    return listNames(({ name }) => name === selector);
  }
}
