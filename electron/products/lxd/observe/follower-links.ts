import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { Warning } from '../../../../shared/model/lab.ts';
import { quorumOf } from '../../../../shared/verdict/quorum.ts';
import { ClientPath } from '../../../observe/client-path.ts';
import type { Probed } from '../../../observe/client-probe.ts';
import type { ObservedLab, Part } from '../../../observe/observed-lab.ts';
import { networkAdvice } from './causes.ts';

/** @param address the cluster address of another member @throws LabError if it is not reached */
export type Reach = (from: string, address: string) => Promise<void>;

/**
 * Followers only need each other in an election, so a cluster works without noticing that they cannot reach each other. Each one tries the
 * next. With three voters, these are all links that an election needs.
 */
export class FollowerLinks implements Part {
  #paths: ReadonlyMap<string, ClientPath> = new Map();
  #closed = false;

  constructor(
    private readonly lab: Pick<ObservedLab, 'now' | 'changed'>,
    private readonly reach: Reach,
  ) {}

  get waiting(): boolean {
    return [...this.#paths.values()].some(({ isOpen }) => isOpen);
  }

  close(): void {
    this.#closed = true;
    for (const path of this.#paths.values()) path.close();
  }

  /** @param usable the members that serve requests, and whose certificates work */
  judge(database: DatabaseView, usable: readonly string[]): Probed {
    const { state, leader, voting } = quorumOf(database);
    const followers = database.replicas.filter(
      ({ node }) => node !== leader && voting.includes(node) && usable.includes(node),
    );
    const pairs = (state === 'quorum' && followers.length > 1 && !this.#closed ? followers : []).flatMap(
      ({ node: from }, at) => {
        const { node: to, address } = followers[(at + 1) % followers.length] ?? {};
        return to === undefined || typeof address !== 'string'
          ? []
          : [{ from, to, address, key: `${from} ${address}` }];
      },
    );
    const next = new Map(
      pairs.map(({ from, address, key }) => [key, this.#paths.get(key) ?? this.#open(from, address)]),
    );
    for (const [key, path] of this.#paths) if (!next.has(key)) path.close();
    this.#paths = next;
    const [broken] = pairs.flatMap((pair) => {
      const error = next.get(pair.key)?.result?.error;
      return error?.code === 'source/silent' ? [{ ...pair, text: error.message }] : [];
    });
    if (broken === undefined || leader === null) return { database, warnings: [] };
    const { from, to, text } = broken;
    const why = `${from} cannot reach ${to}`;
    const warning: Warning = {
      code: 'member/no-link',
      message: `${why}. They need each other to elect a leader.`,
      ...networkAdvice(to),
      quote: { node: from, text },
      node: to,
      peers: [from],
      database: database.id,
    };
    const predictions = [{ without: [leader], fails: `${why}, so they could not elect a leader` }];
    return { database: voting.length === 3 ? { ...database, predictions } : database, warnings: [warning] };
  }

  #open(from: string, address: string): ClientPath {
    const { now, changed: onChange } = this.lab;
    return new ClientPath({
      writes: false,
      clients: () => [from],
      attempt: () => this.reach(from, address),
      now,
      onChange,
    });
  }
}
