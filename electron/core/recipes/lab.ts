import type { LabView } from '../../../shared/model/lab.ts';
import type { LabRequest, Setting } from '../../../shared/model/request.ts';
import type { FoundResources } from '../../engines/found-resources.ts';
import type { LabSubnets } from '../../engines/subnets.ts';

/** Everything a plan is made from: what the user asked for, what exists, and what was observed. */
export interface LabContext<NetworkRole extends string = string> extends CurrentLabState {
  readonly request: LabRequest;
  readonly subnets: LabSubnets<NetworkRole>;
  /**
   * The tag of `Recipe.image` in the engine. For a new member of an upgraded lab, it is the tag of the upgraded image.
   */
  readonly image: string;
  /** Tags of `Recipe.auxiliaryImages`, by folder. */
  readonly otherImages?: ReadonlyMap<string, string>;
  /**
   * Set if the user types the plan's guided steps. The plan is then made as if none of them had run, so `resources` and
   * `view` lack `nodes`.
   */
  readonly byHand?: {
    /** The nodes to set up, in that order. In a deploy, the first one creates the cluster. */
    readonly nodes: readonly string[];
    /** The lab as it really is. */
    readonly view: LabView;
  };
}

/** The current state of a lab. */
export interface CurrentLabState {
  /** The lab's containers and networks. */
  readonly resources: FoundResources;
  /** A fresh observation; null if no node is running. */
  readonly view: LabView | null;
}

/** The input for planning an action that the user has started on a lab. */
export interface ActionRequest extends LabContext {
  /** The node on which the action was started. Null for an action on the whole lab. */
  readonly node: string | null;
  /** The action's settings: complete, and validated against its parameters. */
  readonly settings: Readonly<Record<string, Setting>>;
  /** Tag of `Recipe.upgrade.image`, if the recipe has one. */
  readonly nextImage?: string;
  /** The nodes whose containers already use `nextImage`. */
  readonly upgradedNodes?: readonly string[];
  /** Set on a retry: the plan then leaves out what the first attempt has done. */
  readonly isRetry?: true;
  /**
   * The nodes that an interrupted earlier attempt of this action had given up on, and was going to delete. Only set if
   * that attempt had passed its checks.
   */
  readonly abandonedNodes?: readonly string[];
}

/** An action that was started on a node. */
export interface NodeActionRequest extends ActionRequest {
  readonly node: string;
}

/** A request to add a node to its lab. */
export interface JoinRequest {
  readonly node: string;
  /** The node's zone, or `noZone`. Only a recipe that `storesZones` has to act on it. */
  readonly zone?: string | undefined;
  /** In a replacement: the name that the cluster had for the old member, if that was not the name of its node. */
  readonly memberName?: string | undefined;
  /** Set if the node is only started, and the user joins it. */
  readonly isStepByStep?: boolean | undefined;
}

/** A request to remove a node from its lab. */
export interface RemovalRequest {
  readonly node: string;
  /** Remove the node even if it does not respond, or its data would be lost. */
  readonly force: boolean;
  /** Set if a new node with the same name is added right afterwards. */
  readonly isReplaced?: true;
  /**
   * Set by the trial that has wiped the node. A cluster that its server has started since is a part of that fault, and
   * is erased without further consent.
   */
  readonly wasWiped?: true;
}
