import type { LinkInput } from '../../../../shared/model/link.ts';
import type { NodeAction } from '../../../../shared/model/node-action.ts';
import type { Setting } from '../../../../shared/model/request.ts';
import type { WarningCode } from '../../../../shared/model/warning-codes.ts';
import type { LabView } from '../../../../shared/model/lab.ts';

/** For `bash -eu -o pipefail -c` in a node. */
type Script = string;

type Settings = Readonly<Record<string, Setting>>;

/**
 * Nodes by the roles that they had before the first move. `follower` and `other` are the first two followers, and
 * `entry` is the node through which all clients connect.
 */
export type Who = 'leader' | 'follower' | 'other' | 'followers' | 'all' | 'entry' | `node-${number}`;

/** The exit code by which a script says that its trouble cannot be staged in this lab. */
export const cannotStage = 77;

/** One thing that happens to a lab, or that its user does. */
export type Move = {
  readonly on: Who;
  /** Quorate has to refuse it, with this in its message. */
  readonly refused?: string;
} & (
  | {
      /**
       * Runs on all of its nodes at once. It gets `$node`, `$leader`, `$follower` and `$other`, and their addresses,
       * e.g. `$leaderAddress`.
       */
      readonly run: Script;
      readonly user?: string | null;
      /** A variable that has its output in the later moves. */
      readonly save?: string;
    }
  | { readonly act: NodeAction }
  | {
      /** An action of the recipe. One of the whole lab runs once. */
      readonly do: string;
      /** The values `$leader`, `$follower` and `$other` become the names of these nodes. */
      readonly with?: Settings;
      /** A step of the action has to report this. */
      readonly reports?: string;
    }
  | { readonly remedy: 'add-member' | 'remove-member' | 'heal'; readonly force?: true }
  | { readonly partition: 'ring' }
  | {
      /** Makes the links to these nodes bad, in both directions. */
      readonly linkTo: Who;
      readonly fault: Pick<LinkInput, 'delayMs' | 'loss' | 'port' | 'network'>;
      /** Only affects what is sent to them. */
      readonly oneWay?: true;
    }
  | {
      /** Runs the steps by which a node leaves the cluster, and keeps the node. Only recipe folders can. */
      readonly leave: true;
    }
);

/** A step that puts the verdict about a trouble to the test. */
export type SequelStep =
  | Move
  | {
      /** Kills a node while a client writes. Here, `leader` is the node that leads now. */
      readonly kill: Who;
      /** Whether writes go on, and the verdict has said so. Without it, the verdict only must not promise too much. */
      readonly survives?: boolean;
    }
  | {
      /** The clients on these nodes can write, and the first one that can list the earlier writes finds them. */
      readonly writeOn: readonly Who[];
      readonly failOn?: readonly Who[];
    };

/** A statement about what Quorate shows. `claims.ts` has the usual ones. */
export interface Claim {
  readonly text: string;
  holds(view: LabView, nodes: (who: Who) => readonly string[]): boolean;
}

/** A true warning. Its texts are patterns for `shared/text/matches.ts`. */
export interface Says {
  /** The node that it names. With several, each has such a warning. */
  readonly about?: Who;
  readonly code?: WarningCode;
  /** Each is in its message or its advice. */
  readonly texts?: readonly string[];
  /** Is in the line that it quotes. */
  readonly quote?: string;
}

/** A number: the lab can lose any so many nodes. `followers`: it can lose a follower, but not the leader. */
export type Expected = number | 'followers' | 'no-writes' | 'split';

/**
 * How a trouble is set as a task. In its texts, `$leader`, `$follower` and `$other` become the names of these nodes.
 */
export interface AsChallenge {
  /** `medium` if it outlasts a restart of all nodes. */
  readonly level: 'easy' | 'medium';
  /** What a user would report. Default: what clients get. */
  readonly report?: string | null;
  /** The first hint. Default: the nodes that its warning names, and the log that it quotes. */
  readonly look?: string | null;
  /** It is never one of two, because it would hide the warning of the other, or be hidden. */
  readonly alone?: boolean;
}

/**
 * An everyday fault, which `quorate recipe test` stages in order to judge what Quorate says and advises
 * (docs/headline.md).
 */
export interface Trouble {
  /** Its case is `troubles/NAME`. */
  readonly name: string;
  readonly title: string;
  /** Of its lab, if they are not those of the recipe. */
  readonly nodes?: number | null;
  readonly settings?: Settings;
  readonly stage: readonly Move[];
  /** Null if it does no harm, so that the lab has to stay healthy. */
  readonly says: Says | null;
  /** The product may not be harmed, or may repair it by itself. `says` only counts if the lab is not healthy. */
  readonly mayHeal?: true;
  /** Missing if it depends on the product. Whatever the headline says is compared with real writes. */
  readonly expect?: Expected | null;
  /** What else has to be shown in the end. */
  readonly claims?: readonly Claim[];
  /** What has to hold all the time, also before the trouble is noticed. */
  readonly invariants?: readonly Claim[];
  /** Once all of that is shown, it must stay so for this long. */
  readonly stableMs?: number;
  /** How many times as long as usual a write takes in it. The client's scripts get this as `$slowdown`. */
  readonly slowdown?: number;
  /** Takes the place of the repair. */
  readonly sequel?: readonly SequelStep[];
  /**
   * What a user does who reads the advice, where that is words instead of a button. The buttons are followed
   * afterwards.
   */
  readonly mend?: readonly Move[];
  /** Its repair gives up writes, so the guard may refuse it without `force`. */
  readonly loses?: true;
  /** Missing if it makes no challenge, e.g. because only a guess could find it. */
  readonly challenge?: AsChallenge;
  /** After its repair, nothing in the lab is different, so the next case can use it. */
  readonly leavesNoTrace?: true;
}

/**
 * A client that uses the product's own programs, as they are configured on the node that it runs on. It shares no code
 * with what Quorate observes, so it can contradict that. Exit code 0 means yes.
 */
export interface ClientScripts {
  /** Id of the database that it writes to. */
  readonly database: string;
  /** Seconds within which writes work again after the leader is lost. */
  readonly failover: number;
  readonly user?: string | null;
  /** Before the first write. It must also succeed if it has run before. */
  readonly prepare?: Script | null;
  /** Stores `$n` for `$drill`, and ends when that has taken effect. */
  readonly write: Script;
  /** Whether the copy on this node has `$n` for `$drill`. */
  readonly has: Script;
  /** Prints a line `DRILL N` for each stored write. */
  readonly list: Script;
  readonly remove?: Script;
  readonly probe?: Script | null;
  readonly probeFollower?: string | null;
  /** What else works on every node of a healthy lab, e.g. that its chassis gets a change. */
  readonly works?: Script;
}

/** What `quorate recipe test` needs of a recipe. */
export interface RecipeTroubles {
  readonly client: ClientScripts;
  /** The settings of all its labs, e.g. shorter timers. */
  readonly settings?: Settings;
  readonly troubles: readonly Trouble[];
}
