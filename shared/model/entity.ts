import type { Observed } from './observed.ts';

/**
 * The ids of the facts that code looks up. `placement`: why an object is on its node. `server`: how a load balancer
 * sees a server.
 */
export type FactId = 'address' | 'database' | 'clone' | 'constraints' | 'placement' | 'server';

/** A labelled detail about an entity or a member. */
export interface EntityFact {
  /** Missing if the fact is only displayed. */
  readonly id?: FactId;
  /** What `value` is made of, in the product's own words, if code needs that. */
  readonly parts?: Readonly<Record<string, string>>;
  /** E.g. `Failure domain`. */
  readonly label: string;
  /** E.g. `rack-1`. */
  readonly value: string;
  /** Set if it says why an object is where it is, or what went wrong. `quorate inspect` prints such facts. */
  readonly explains?: true;
}

/** A node that has an entity. */
export interface EntityPlacement {
  /** Short name of the node. */
  readonly node: string;
  /** As printed. Null if the product reports none per node. */
  readonly state: string | null;
  /** The product names this node, but the node does not have the entity, e.g. an address that no interface has. */
  readonly absent?: true;
}

/** An object that a product has on its members: an instance, storage pool, network, image or volume. */
export interface EntityView {
  /** The product's name for this kind, e.g. `instance`, `storage pool`. */
  readonly kind: string;
  /** Its name in the product. */
  readonly name: string;
  /** As printed, e.g. `Running`, `Created`, `Pending`. Null if it has no state. */
  readonly state: string | null;
  /** Whether the product reports it as defined but not created yet. */
  readonly pending: boolean;
  /** The nodes that have it. Each has a state if the product reports one per node. */
  readonly on: readonly EntityPlacement[];
  /** Further details. */
  readonly facts: readonly EntityFact[];
  /** The command that shows it on a node, e.g. `lxc storage show local`. */
  readonly command?: string;
}

/** All entities of a product. */
export interface EntitiesView extends Observed {
  readonly entities: readonly EntityView[];
  /** Set if they are the contents of a replicated database, and so have no node of their own. */
  readonly replicated?: true;
}
