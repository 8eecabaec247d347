import type { EntityFact } from './entity.ts';
import type { Observed } from './observed.ts';

/** A member of the cluster, as the product reports it. */
export interface MemberView extends Observed {
  /** Its name in the cluster. */
  readonly name: string;
  /**
   * Short name of its node, if that is different from `name`. Users can choose any member names when they form
   * a cluster by hand.
   */
  readonly node?: string;
  /** As printed, usually with a port. */
  readonly address: string;
  /** As printed, e.g. `voter`, `stand-by`, `spare`. `PENDING` while it has none, and so does not count as a member. */
  readonly role: string;
  /** As printed, e.g. `ONLINE`, `UNREACHABLE`. Null if the product only knows it after asking all members. */
  readonly status: string | null;
  /**
   * The status is only bad because the product has not checked yet, e.g. right after all nodes were paused for a
   * snapshot.
   */
  readonly outdated?: true;
  /** Its join has begun, but has not ended. */
  readonly joining?: true;
  /** The product's description of the status, e.g. LXD's `Fully operational`. Missing if there is none. */
  readonly message?: string;
  /** Its location, by which the product spreads the votes, e.g. `rack-1`. Missing if the product has no such thing. */
  readonly failureDomain?: string;
  /** Further details, e.g. `Architecture`: `x86_64`. */
  readonly facts?: readonly EntityFact[];
}
