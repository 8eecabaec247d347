import { LabError } from '../../../../shared/errors.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { Who } from '../../../core/recipes/troubles/trouble.ts';
import type { Roles } from './roles.ts';
import type { Setting } from '../../../../shared/model/request.ts';

/** The nodes of a trouble, by the roles that they had in the healthy lab. */
export class Cast {
  readonly #leader: string | undefined;
  readonly #followers: readonly string[];

  constructor(
    private readonly view: LabView,
    { leader, followers }: Pick<Roles, 'leader' | 'followers'>,
  ) {
    // Where no node leads, any one stands for the leader.
    this.#leader = leader ?? followers.at(-1);
    this.#followers = followers.filter((node) => node !== this.#leader);
  }

  /** @throws LabError 'input/invalid' if the lab has no such node */
  nodes(who: Who): readonly string[] {
    const nodes = this.#find(who).flatMap((node) => node ?? []);
    if (nodes.length > 0) return nodes;
    throw new LabError('input/invalid', `The trouble needs the node "${who}", which its lab does not have.`);
  }

  /** The variables for a script, e.g. `follower` and `followerAddress`. They are empty if the lab has no such node. */
  get values(): Readonly<Record<string, string>> {
    return Object.fromEntries(
      (['leader', 'follower', 'other'] as const).flatMap((who) => {
        const [node = ''] = this.#find(who);
        const address = this.view.nodes.find(({ name }) => name === node)?.addresses[0]?.address ?? '';
        return [
          [who, node],
          [`${who}Address`, address],
        ];
      }),
    );
  }

  /** Replaces values such as `$leader`. */
  withNames(settings: Readonly<Record<string, Setting>>): Readonly<Record<string, Setting>> {
    const names = new Map<Setting, string>(Object.entries(this.values).map(([key, value]) => [`$${key}`, value]));
    return Object.fromEntries(Object.entries(settings).map(([key, value]) => [key, names.get(value) ?? value]));
  }

  #find(who: Who): readonly (string | undefined)[] {
    const named = (wanted: (node: LabView['nodes'][number]) => boolean) =>
      this.view.nodes.filter(wanted).map(({ name }) => name);
    if (who === 'leader') return [this.#leader];
    if (who === 'follower') return [this.#followers[0]];
    if (who === 'other') return [this.#followers[1]];
    if (who === 'followers') return this.#followers;
    if (who === 'all') return named(({ auxiliary }) => auxiliary === undefined);
    return named(({ name, entry }) => (who === 'entry' ? entry === true : name === who));
  }
}
