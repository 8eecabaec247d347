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
  /** The address as the product prints it, usually with a port. */
  readonly address: string;
  /**
   * The role as the product prints it, e.g. `voter`, `stand-by`, `spare`. It is `PENDING` for an entry that has no role
   * yet, and such an entry does not count as a member.
   */
  readonly role: string;
  /**
   * The status as the product prints it, e.g. `ONLINE`, `UNREACHABLE`. Null if the product could only tell by querying
   * all members.
   */
  readonly status: string | null;
  /**
   * Set if a bad `status` is out of date, because the product has not checked the member again yet. That happens right
   * after all nodes were paused for a snapshot, for example.
   */
  readonly outdated?: true;
  /** Set while the member's join is in progress. */
  readonly joining?: true;
  /** The product's description of the status, e.g. LXD's `Fully operational`. Missing if there is none. */
  readonly message?: string;
  /**
   * The member's location, e.g. `rack-1`. The product spreads the votes over such locations. Missing if the product has
   * no failure domains.
   */
  readonly failureDomain?: string;
  /** Further details, each with a label and a value, e.g. the architecture. */
  readonly facts?: readonly EntityFact[];
}
