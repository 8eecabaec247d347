import type { DatabaseInfo } from './database.ts';
import type { Parameter, Setting } from './request.ts';
import type { WarningCodes } from './warning-codes.ts';

/** The description of a recipe, for Home and the command line. */
export interface RecipeInfo {
  /** The recipe's name, e.g. `postgres`. */
  readonly kind: string;
  readonly title: string;
  /** What the product is for, for somebody who has never heard of it. One short sentence. */
  readonly purpose?: string;
  /**
   * Says which program of the lab Quorate has reimplemented, and which are real. Missing if all are the product's own.
   * Can contain Markdown code spans.
   */
  readonly recreated?: string;
  /** One sentence about its labs. */
  readonly summary: string;
  readonly defaultNodes: number;
  /** The largest number of nodes in a lab. Default: 9. */
  readonly maxNodes?: number;
  /** False if there are no tunnels between the nodes, although the labs have a logical network. */
  readonly tunnels?: false;
  /**
   * False if its labs never have entities such as resources (`LabView.entities`), so that the canvas does not wait for
   * any.
   */
  readonly objects?: false;
  /** The default memory limit of a node, in MiB. Missing if it is 256. */
  readonly memoryMiB?: number;
  readonly databases: readonly DatabaseInfo[];
  /** Its own warnings, in addition to `genericWarnings`. */
  readonly warnings?: WarningCodes;
  readonly parameters: readonly Parameter[];
  /** Commands to suggest in the side panel of a node. */
  readonly console: readonly string[];
  /** Commands for nodes that are not members, by their role (`NodeView.auxiliary`). */
  readonly auxiliaryConsole?: Readonly<Record<string, readonly string[]>>;
  /** How programs on the user's computer connect. Missing if the recipe does not say. */
  readonly connections?: readonly ConnectionTemplate[];
  /** The role of the node through which all clients connect, if labs can have one, e.g. `balancer`. */
  readonly entryRole?: string;
  /** The privileges of the nodes, each with its reason. */
  readonly privileges: readonly Privilege[];
  /** Whether nodes can be added and removed. */
  readonly canResize: boolean;
  /** Set if its labs have a logical network, which can be drawn and traced (`network/network.ts`). */
  readonly hasNetwork?: true;
  /**
   * Which disk faults a node supports. `can fail` includes wiping, and its other faults need the setting `diskFaults`.
   */
  readonly disk?: 'can fail' | 'can be wiped';
  /** What the key `config` of a lab sets, and an example. Missing if the recipe has no such parameters. */
  readonly config?: { readonly about: string; readonly example: string };
  /** Actions for running labs, in the order of the menu. */
  readonly actions: readonly ActionInfo[];
  /** Describes the files that labs are deployed with. Missing if the recipe has no such files. */
  readonly documents?: {
    /** E.g. `Preseeds`. */
    readonly title: string;
    readonly help: string;
    /** The text that explains why a particular lab has no files. */
    readonly none?: string;
    /** The setting that a lab needs in order to have files. */
    readonly where?: SettingCondition;
  };
}

/** The groups of the shipped recipes on Home, in their order. */
export const listingGroups = ['networks', 'databases', 'machines'] as const;

/** How Home lists a shipped recipe. */
export interface RecipeListing {
  readonly group: (typeof listingGroups)[number];
  /** A tagline that sets it apart in its group, of at most 42 characters. */
  readonly line: string;
}

/**
 * A file that a lab was deployed with, e.g. a preseed. Values that were only known during the deploy are
 * replaced by placeholders.
 */
export interface LabDocument {
  /** File name, unique in the lab, e.g. `join-node-2.yaml`. */
  readonly name: string;
  /**
   * The node that uses the file. Null for a template for other labs, which also has placeholders for names and
   * addresses.
   */
  readonly node: string | null;
  /** Ends with a newline. */
  readonly text: string;
  /** Remarks about the file. Can be empty. */
  readonly note: string;
  /** Key of the recipe's setting that accepts this text for another lab. */
  readonly setting?: string;
}

/**
 * A template for using a lab from the user's computer: `quorate forward` to a port, then a client. Quorate only shows
 * these commands.
 */
export interface ConnectionTemplate {
  /** What it connects to, e.g. `OVN Northbound`. */
  readonly title: string;
  /**
   * The TCP port in the nodes, or the key of the integer setting that has the port. If the database on that port has a
   * leader, the connection goes to the leader.
   */
  readonly port: number | string;
  /**
   * Lines for a POSIX shell. `$lab` is replaced by the name of the lab, `$node` by a running member, and `$port` by the
   * port on 127.0.0.1. They fetch passwords and keys with `quorate exec` or `quorate cp`, so that none is shown.
   */
  readonly commands: readonly string[];
  /** The setting that a lab needs for it. */
  readonly where?: SettingCondition;
  /** The id of the database that it connects to. The port at which that was observed then replaces `port`. */
  readonly database?: string;
  /** The protocol that `Replica.clientAddress` must begin with, e.g. `ssl`. If that is known, it replaces `where`. */
  readonly protocol?: string;
}

/** A privilege of a node, and its reason. */
export interface Privilege {
  readonly text: string;
  /** Set if root in a node can use it to take over the machine that the node runs on. */
  readonly overHost?: true;
  /** Key of a boolean setting. The privilege is only granted if it is on. */
  readonly with?: string;
  /** Its name in `--allow`, if each lab needs the user's consent to it. A recipe folder's approval covers its own. */
  readonly need?: string;
}

/** The description of an action, for menus, forms and `quorate do`. */
export interface ActionInfo {
  /** Unique in its recipe, e.g. `max-voters`. */
  readonly id: string;
  /** What it does, for its button, e.g. `Set cluster.max_voters`. */
  readonly title: string;
  /** One or two sentences that explain it. */
  readonly help: string;
  /** The heading in menus, e.g. `Members`, `Instances`. */
  readonly group: string;
  /** Whether it applies to the whole lab or to one node. */
  readonly on: 'lab' | 'node';
  /** Which node to choose, e.g. `The standby to promote.` Missing if the title says it. */
  readonly whichNode?: string;
  /** Set if the action can also be started without a node: one sentence about what it does then. */
  readonly forAll?: string;
  /**
   * What the action repairs. `server`: it starts a stopped server. `old primary`: it makes an old primary a standby.
   * `quorum`: it repairs a lost quorum.
   */
  readonly repairs?: 'server' | 'old primary' | 'quorum';
  /** Set if it repairs an old primary without holding back its writes, and therefore needs `force`. */
  readonly cannotHoldWrites?: true;
  /** Set for the action that promotes its node manually. */
  readonly promotes?: PromotionBehaviour;
  /** Set if it discards the replica on its node, and copies the data again. */
  readonly erases?: true;
  /** Set if its purpose is to create a second primary (split brain). */
  readonly splits?: true;
  readonly parameters: readonly Parameter[];
  /** The data that will be lost, for the confirmation before it runs. Missing if none will. */
  readonly loses?: string;
  /**
   * Set if the action can show a caution that depends on the state of the lab, which the call `action.caution` returns.
   */
  readonly warns?: true;
  /** The setting that a lab needs for this action. Other labs refuse it (`RecipeAction.check`). */
  readonly where?: SettingCondition;
}

/** What a promotion does with the other servers, for its forecast. */
export interface PromotionBehaviour {
  /**
   * The promotion demotes or kills an old primary that is in one of these states, unless a partition separates the two.
   * Empty if Quorate does not know what the promotion's steps do.
   */
  readonly ends: readonly ('responding' | 'hung' | 'paused')[];
  /** What else it does, in whole sentences. */
  readonly also?: string;
}

/** A setting and its required value. */
export interface SettingCondition {
  readonly setting: string;
  readonly is: Setting;
}

/** Whether something with an optional `where` condition applies to a lab with these settings. */
export const appliesToSettings = (
  { where }: { readonly where?: SettingCondition },
  settings: Readonly<Record<string, Setting>>,
): boolean => where === undefined || settings[where.setting] === where.is;

export type ImageState = 'ready' | 'to-build' | 'building' | 'unknown';

/** Id of the action that lets one node continue alone after a majority is lost for good. */
export const recoverQuorumId = 'recover-quorum';

/** Id of the action that moves a node to the current version of its product. */
export const upgradeId = 'upgrade';
