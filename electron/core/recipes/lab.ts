import type { LabView } from '../../../shared/model/lab.ts';
import type { LabRequest, Setting } from '../../../shared/model/request.ts';
import type { FoundResources } from '../../engines/found-resources.ts';
import type { LabSubnets } from '../../engines/subnets.ts';

/** Everything a plan is made from: what the user asked for, what exists, and what was observed. */
export interface LabContext<R extends string = string> extends CurrentLabState {
  readonly request: LabRequest;
  readonly subnets: LabSubnets<R>;
  /** Tag of `Recipe.image` in the engine; for a new member of an upgraded lab, the tag of the next version. */
  readonly image: string;
  /** Tags of `Recipe.otherImages`, by folder. */
  readonly otherImages?: ReadonlyMap<string, string>;
}

/** The current state of a lab. */
export interface CurrentLabState {
  /** Its containers and networks. */
  readonly found: FoundResources;
  /** A fresh observation; null if no node is running. */
  readonly view: LabView | null;
}

/** The input for planning an action that the user has started on a lab. */
export interface ActionRequest extends LabContext {
  /** The node it was started on; null for an action of the whole lab. */
  readonly node: string | null;
  /** The action's settings: complete, and validated against its parameters. */
  readonly settings: Readonly<Record<string, Setting>>;
  /** Tag of `Recipe.upgrade.image`, if the recipe has one. */
  readonly nextImage?: string;
  /** Nodes whose containers already have that image. */
  readonly upgradedNodes?: readonly string[];
  /** Set on a retry: the plan then leaves out what the first attempt has done. */
  readonly isRetry?: true;
  /**
   * Set if an earlier attempt of the action passed its checks and was then interrupted: the nodes that this attempt was
   * going to delete (`RecipeAction.listDeletedNodes`).
   */
  readonly gaveUp?: readonly string[];
}

/** An action that was started on a node. */
export interface NodeActionRequest extends ActionRequest {
  readonly node: string;
}

/** A request to remove a node from its lab. */
export interface RemovalRequest {
  readonly node: string;
  /** Remove the node even if it does not respond, or its data would be lost. */
  readonly force: boolean;
  /** Set if a new node with the same name is added right afterwards. */
  readonly isReplaced?: true;
}
