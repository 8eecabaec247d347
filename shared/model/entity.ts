import type { Observed } from './observed.ts';

/**
 * The ids of the facts that code looks up. `placement`: why an entity is on its node. `server`: how a load balancer
 * sees a server. `parameters`: the settings with which a manager runs an entity. `identifier`: by which other programs
 * name it.
 */
export type FactId =
  | 'address'
  | 'database'
  | 'clone'
  | 'constraints'
  | 'identifier'
  | 'parameters'
  | 'placement'
  | 'server';

/** A labelled detail about a member, or about an entity: an object of the product, such as an instance. */
export interface EntityFact {
  /** Missing if the fact is only displayed. */
  readonly id?: FactId;
  /**
   * The components from which `value` was formatted, for code that needs them separately. They are in the product's own
   * words.
   */
  readonly parts?: Readonly<Record<string, string>>;
  /** E.g. `Failure domain`. */
  readonly label: string;
  /** E.g. `rack-1`. */
  readonly value: string;
  /** Set if the fact says why an entity is where it is, or what went wrong. `quorate inspect` prints such facts. */
  readonly explains?: true;
}

/** A node that has an entity. */
export interface EntityPlacement {
  /** Short name of the node. */
  readonly node: string;
  /** The entity's state on this node, as the product prints it. Null if the product reports no state per node. */
  readonly state: string | null;
  /**
   * Set if the product names this node, but the node does not have the entity, e.g. an address that no interface has.
   */
  readonly absent?: true;
}

/** An object that a product has on its members, e.g. an instance, storage pool, network, image or volume. */
export interface EntityView {
  /** The product's name for this kind, e.g. `instance`, `storage pool`. */
  readonly kind: string;
  /** The entity's name in the product. */
  readonly name: string;
  /** The state as the product prints it, e.g. `Running`, `Created`, `Pending`. Null if the entity has no state. */
  readonly state: string | null;
  /** Whether the product reports the entity as defined but not created yet. */
  readonly pending: boolean;
  /** The nodes that the entity is on. */
  readonly on: readonly EntityPlacement[];
  /** Further details. */
  readonly facts: readonly EntityFact[];
  /** The command that shows the entity on a node, e.g. `lxc storage show local`. */
  readonly command?: string;
}

/** All entities of a product. */
export interface EntitiesView extends Observed {
  readonly entities: readonly EntityView[];
  /** Set if the entities are the contents of a replicated database, and so belong to no particular node. */
  readonly replicated?: true;
}
