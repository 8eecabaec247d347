import type { Millis } from '../../../../shared/model/observed.ts';
import { ClusterQuery } from './cluster-query.ts';
import type { Pace } from '../../../lib/pace.ts';

const timing = { intervalMs: 3000, idleIntervalMs: 3000, timeoutMs: 4000, retryDelayMs: 1000 };

export interface StuckMembersOptions<Member> {
  readonly now: () => Millis;
  readonly pace?: Pace;
  /** Sends a request that needs the global database. @throws LabError if the member does not respond */
  readonly query: (member: Member, timeout: number) => Promise<unknown>;
  readonly onChange: () => void;
}

/**
 * Detects LXD members that vote but serve no requests, by polling each with a request that needs the global database. A
 * daemon has a single connection to the leader. If the leader hangs, that connection can stay blocked long after
 * another has been elected (seen with LXD 5.0.2: "Failed to begin transaction: context deadline exceeded").
 */
export class StuckMembers<Member> {
  readonly #queries = new Map<Member, ClusterQuery<Member, unknown>>();

  constructor(private readonly options: StuckMembersOptions<Member>) {}

  /** The members whose last request failed. */
  get failingMembers(): readonly Member[] {
    return [...this.#queries]
      .filter(([, { settled, observed }]) => settled && !observed.answers)
      .map(([member]) => member);
  }

  /** Returns the error of the last request to this member, or null if it succeeded. */
  getLastError(member: Member): string | null {
    return this.#queries.get(member)?.lastFailure?.text ?? null;
  }

  get isInitialPollPending(): boolean {
    return [...this.#queries.values()].some(({ settled }) => !settled);
  }

  /** Sets the members to poll, and stops polling all others. */
  setPolledMembers(members: readonly Member[]): void {
    for (const [member, query] of this.#queries) {
      if (members.includes(member)) continue;
      query.close();
      this.#queries.delete(member);
    }
    for (const member of members.filter((candidate) => !this.#queries.has(candidate))) {
      const query = new ClusterQuery({ ...this.options, sourceLabel: 'API', timing, listCandidates: () => [member] });
      this.#queries.set(member, query);
      query.pollNow();
    }
  }
}
