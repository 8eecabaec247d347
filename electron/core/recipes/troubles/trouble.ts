import type { LinkInput } from '../../../../shared/model/link.ts';
import type { NodeAction } from '../../../../shared/model/node-action.ts';
import type { Setting } from '../../../../shared/model/request.ts';
import type { WarningCode } from '../../../../shared/model/warning-codes.ts';
import type { LabView } from '../../../../shared/model/lab.ts';

/** A script that runs with `bash -eu -o pipefail -c` in a node. */
type Script = string;

type Settings = Readonly<Record<string, Setting>>;

/**
 * Selects nodes by the roles that they had before the first fault step. `follower` is the first follower, `other` is
 * the second follower, and `entry` is the node through which all clients connect.
 */
export type NodeSelector = 'leader' | 'follower' | 'other' | 'followers' | 'all' | 'entry' | `node-${number}`;

/** The exit code by which a script says that its trouble cannot be staged in this lab. */
export const cannotStageExitCode = 77;

/**
 * One step of staging or repairing a trouble. It acts on the nodes that `on` selects. Most keys are those of
 * recipe.yaml.
 */
export type FaultStep = {
  readonly on: NodeSelector;
  /** If set, Quorate must refuse the step with a message that contains this text. */
  readonly refused?: string;
} & (
  | {
      /**
       * A script that runs on all selected nodes at once. It gets `$node`, `$leader`, `$follower` and `$other`, and
       * their addresses, e.g. `$leaderAddress`.
       */
      readonly run: Script;
      readonly user?: string | null;
      /** The name of a variable that holds the script's output in later steps. */
      readonly save?: string;
    }
  | {
      /** A change of the nodes' state, such as a kill or a pause. */
      readonly act: NodeAction;
    }
  | {
      /** The id of an action of the recipe. An action on the whole lab runs only once. */
      readonly do: string;
      /** The action's settings. The values `$leader`, `$follower` and `$other` become the names of these nodes. */
      readonly with?: Settings;
      /** A text that the report of one of the action's steps must contain. */
      readonly reports?: string;
    }
  | { readonly remedy: 'add-member' | 'remove-member' | 'heal'; readonly force?: true }
  | { readonly partition: 'ring' }
  | {
      /** Applies `fault` to the links to these nodes, in both directions. */
      readonly linkTo: NodeSelector;
      readonly fault: Pick<LinkInput, 'delayMs' | 'loss' | 'port' | 'network'>;
      /** If set, the fault only affects packets sent to the nodes of `linkTo`. */
      readonly oneWay?: true;
    }
  | {
      /** Runs the steps by which a node leaves the cluster, but keeps its container. Only for recipe folders. */
      readonly leave: true;
    }
);

/** A step that runs after a trouble is staged, to check that the verdict was true. */
export type VerdictCheckStep =
  | FaultStep
  | {
      /** Kills a node while a client writes. Here, `leader` is the node that leads now. */
      readonly kill: NodeSelector;
      /**
       * Whether writes must continue after the kill. The verdict must have predicted the same. If unset, writes only
       * have to continue if the verdict promised that.
       */
      readonly survives?: boolean;
    }
  | {
      /**
       * The nodes whose clients must be able to write. The first of these clients that can list records must also find
       * the earlier writes.
       */
      readonly writeOn: readonly NodeSelector[];
      /** The nodes whose clients must be unable to write. */
      readonly failOn?: readonly NodeSelector[];
    };

/** An assertion about what Quorate shows. `claims.ts` has the usual ones. */
export interface TroubleClaim {
  readonly text: string;
  isSatisfied(view: LabView, selectNodes: (selector: NodeSelector) => readonly string[]): boolean;
}

/** The warning that a trouble must cause. Its texts are patterns for `shared/text/matches.ts`. */
export interface ExpectedWarning {
  /** The node that the warning names. If several are selected, each must have such a warning. */
  readonly about?: NodeSelector;
  readonly code?: WarningCode;
  /** Patterns that must each occur in the warning's message or advice. */
  readonly texts?: readonly string[];
  /** A pattern that must occur in the log line that the warning quotes. */
  readonly quote?: string;
}

/**
 * The verdict that a trouble must cause. A number is the margin: how many nodes can fail at once, whichever they are.
 * `followers` means that the lab can lose a follower, but not the leader.
 */
export type ExpectedVerdict = number | 'followers' | 'no-writes' | 'split';

/**
 * One step of a challenge's model repair: what an operator would type in a node, and why. In both texts, `$leader`,
 * `$follower` and `$other` become the names of these nodes, and `$leaderAddress` and so on their addresses. In the
 * command, `$node` and `$address` stand for the node on which it runs, and e.g. `$underlayAddress` for its address on
 * the network with that role.
 */
export interface SolutionStep {
  readonly on: NodeSelector;
  /** The reason for the step, in whole sentences. */
  readonly why: string;
  /** A command line for a POSIX shell, which runs as root. It must not need Quorate. */
  readonly run: string;
}

/**
 * How a trouble is presented as a challenge. In its texts, `$leader`, `$follower` and `$other` become the names of
 * these nodes.
 */
export interface ChallengeSpec {
  /** `medium` if the trouble survives a restart of all nodes. */
  readonly level: 'easy' | 'medium';
  /** The symptom that a user would report. Default: what clients experience. */
  readonly report?: string | null;
  /**
   * The first hint, which says where to look. Default: the nodes that the trouble's warning names, and the log that the
   * warning quotes.
   */
  readonly look?: string | null;
  /**
   * Never combine this trouble with another in one challenge, because the warning of one would hide that of the other.
   */
  readonly alone?: boolean;
  /** A command that has to succeed on the trouble's nodes, because a workaround would hide the trouble's warning. */
  readonly repairCheck?: Script;
  /** The model repair. Default: the trouble's `mend`, followed by the repairs that Quorate offers. */
  readonly solution?: readonly SolutionStep[] | null;
}

/**
 * An everyday fault, which `quorate recipe test` stages in order to judge what Quorate says and advises
 * (docs/contributing/diagnosis.md).
 */
export interface Trouble {
  /** The name of its test case is `troubles/NAME`. */
  readonly name: string;
  readonly title: string;
  /** The size and settings of the trouble's lab, if they differ from those of the recipe. */
  readonly nodes?: number | null;
  readonly settings?: Settings;
  /** The steps that cause the trouble. */
  readonly stage: readonly FaultStep[];
  /** The expected warning. Null if the trouble does no harm, so that the lab has to stay healthy. */
  readonly says: ExpectedWarning | null;
  /**
   * Set if the product may be unharmed, or may repair itself. The warning is then only expected if the lab is not
   * healthy.
   */
  readonly mayHeal?: true;
  /**
   * The expected headline; missing if it depends on the product. The actual verdict is always compared with real
   * writes.
   */
  readonly expect?: ExpectedVerdict | null;
  /** Further assertions that must eventually hold. */
  readonly claims?: readonly TroubleClaim[];
  /** Assertions that must hold all the time, even before the trouble is noticed. */
  readonly invariants?: readonly TroubleClaim[];
  /** Once all expectations are met, they must stay met for this long. */
  readonly stableMs?: number;
  /** The factor by which the trouble slows writes down. The client's scripts get it as `$slowdown`. */
  readonly slowdown?: number;
  /** The seconds within which writes must work again after a kill, if the trouble needs more than the recipe's. */
  readonly failover?: number;
  /**
   * A script that has to succeed before each of the client's writes. The headline covers all databases of a lab, so a
   * trouble that stops only another database than the client's needs a request to that one.
   */
  readonly beforeEachWrite?: Script;
  /** Steps that check the verdict. They run instead of the repair. */
  readonly sequel?: readonly VerdictCheckStep[];
  /**
   * The steps of a manual repair, for a warning that only gives advice in words. Any remedies that Quorate offers are
   * run afterwards.
   */
  readonly mend?: readonly FaultStep[];
  /** Set if the repair discards writes, so the guard may refuse it without `force`. */
  readonly loses?: true;
  /** Missing if the trouble is unsuitable as a challenge, e.g. because only a guess could find it. */
  readonly challenge?: ChallengeSpec;
  /** Set if the repair restores the lab completely, so the next case can reuse it. */
  readonly leavesNoTrace?: true;
}

/**
 * The scripts of a client that uses the product's own programs, as they are configured on its node. It shares no code
 * with Quorate's observers, so it can contradict them. A script exits with 0 if it succeeds or its check passes.
 */
export interface ClientScripts {
  /** Id of the database that it writes to. */
  readonly database: string;
  /** Seconds within which writes work again after the leader is lost. */
  readonly failover: number;
  readonly user?: string | null;
  /** Runs before the first write. It must be idempotent. */
  readonly prepare?: Script | null;
  /** Writes record number `$n` of the series named `$drill`, and exits when that has taken effect. */
  readonly write: Script;
  /** Checks whether the replica on this node has record `$n` of `$drill`. */
  readonly has: Script;
  /** Prints a line with the series name and the record number for each stored write. */
  readonly list: Script;
  /** Removes the writes of the series `$drill`. */
  readonly remove?: Script;
  /** Checks whether the server at `$server` would accept a write from this node, without committing one. */
  readonly probe?: Script | null;
  /** Checks whether the follower at `$server` accepts a client connection from this node. */
  readonly probeFollower?: string | null;
  /** Checks anything else that works on every node of a healthy lab, e.g. that its OVN chassis receives a change. */
  readonly works?: Script;
  /** Like `works`, but for the nodes that remain while others are lost. The check of a challenge runs it. */
  readonly worksOnSurvivor?: Script;
}

/**
 * A healthy cluster that was customised as its product's guides describe, e.g. with other ports or TLS. `quorate recipe
 * test` stages it like a trouble, as the case `variants/NAME`. The lab must then stay healthy, no repair may be
 * offered, and clients must work. Without `expect`, the headline must keep the deployed lab's colour and margin. The
 * variant must also survive `member add` and a drill.
 */
export interface HealthyVariant extends Pick<
  Trouble,
  'name' | 'title' | 'nodes' | 'settings' | 'stage' | 'expect' | 'claims' | 'stableMs'
> {
  /**
   * Succeeds on every member while the variant is in place, including a new member. It gets the variables of `stage`,
   * with the same roles. Only a recipe folder may leave it out.
   */
  readonly check?: Script | null;
  /** If set, `member add` must be refused with a message that contains this text. */
  readonly refusesMembers?: string | null;
  /** The client's scripts that differ once the variant is staged, e.g. because they name a port. */
  readonly client?: Partial<ClientScripts>;
}

/** What `quorate recipe test` needs of a recipe. */
export interface RecipeTroubles {
  readonly client: ClientScripts;
  /** The settings of all labs that the recipe test deploys, e.g. shorter timers. */
  readonly settings?: Settings;
  readonly troubles: readonly Trouble[];
  readonly variants?: readonly HealthyVariant[];
}
