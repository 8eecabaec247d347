import type { NetworkSpec, NodeSpec } from '../../engines/specs.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { NodeAddress } from '../../../shared/model/node.ts';

/**
 * One word of a command: literal text, or the trimmed output of an earlier command, by the name of its `capture`. A
 * captured secret is masked on every screen and in every record. An exported script uses a shell variable for it.
 */
export type Word = string | { readonly captured: string };

/** Replaces captured words by their values. A value that is not known is empty. */
export function known(words: readonly Word[], captured: ReadonlyMap<string, string>): readonly string[] {
  return words.map((word) => (typeof word === 'string' ? word : (captured.get(word.captured) ?? '')));
}

/** A command in a node, as a user would type it. */
export interface NodeCommand {
  readonly node: string;
  /** Name of a captured value with the node, if that is only known while the plan runs. Until then, `node` is shown. */
  readonly nodeFrom?: string;
  readonly words: readonly Word[];
  /** Its variables, in addition to those of the node. */
  readonly environment?: Readonly<Record<string, Word>>;
  /** Keeps the trimmed stdout under this name, for later commands. `secret` masks it everywhere. */
  readonly capture?: {
    readonly name: string;
    readonly secret: boolean;
    /** Keeps only the last line. */
    readonly last?: true;
    /** Nothing is known about the value. It is also a secret if it looks like one, and no part of a secret is shown. */
    readonly foreign?: true;
  };
  /** Its input: these words joined, with a newline at the end. An exported script uses a here-document. */
  readonly stdin?: readonly Word[];
  /**
   * Its input, if that is too long to be shown. Its line ends with `< NAME` instead. Not for plans that are exported as
   * a script.
   */
  readonly input?: { readonly name: string; readonly text: string };
  /** The command demonstrates a failure: the step succeeds if the exit code is not zero, and fails if it is. */
  readonly refused?: true;
}

export interface Explanation {
  readonly message: string;
  readonly fix?: string;
}

/** Decides from the observed lab whether a failed command may be retried. */
export interface RetryGuard {
  /**
   * Whether the command has had its effect after all, e.g. a join that the daemon completed after its client timed out.
   */
  hasSucceeded(view: LabView): boolean;
  /** Why a retry would do harm now, or null. The step waits for that, and fails if the reason remains. */
  unmet(view: LabView): string | null;
  /** Runs if the preparation of the retry fails or is cancelled. */
  readonly rollback: readonly NodeCommand[];
}

/** Passed to the function of a `work` step. */
export interface Task {
  readonly signal: AbortSignal;
  /** Shows these words next to the step's title. */
  note(words: string): void;
  /** Reports a change of the run that is not part of its steps. */
  changed(): void;
}

/** Adds a call of the engine to a `work` step when it begins, with the line that does the same. */
export type OnCommand = (line: string, done: Promise<unknown>) => void;

/** What a command in a node has printed, and how it has ended. */
export interface Printed {
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** The number of characters that {@link Operator.read} keeps of an output. */
export const largestOutput = 256 * 2 ** 20;

/** Passed to the function of a `procedure` step. Users see each command with its output. */
export interface Operator {
  /** @returns the trimmed stdout @throws LabError 'command/failed' | 'command/timeout' */
  run(command: NodeCommand): Promise<string>;
  /** The same for a command that prints a whole database. Users only see its errors. */
  read(command: NodeCommand): Promise<string>;
  /** For a command whose failure is an answer, too. @throws LabError 'command/timeout' */
  attempt(command: NodeCommand, onOutput?: (text: string) => void): Promise<Printed>;
  /**
   * The text of a file, also of a node that is not running. Null if there is no such file.
   * @throws LabError 'engine/*'
   */
  file(node: string, path: string): Promise<string | null>;
  /** The same for the files in a folder, by name. @throws LabError, also if the path is a link */
  folder(node: string, path: string): Promise<ReadonlyMap<string, Uint8Array> | null>;
  /** The same for only the names, also those of folders and links. */
  names(node: string, path: string): Promise<readonly string[] | null>;
}

/** A file that is changed while its node is stopped. */
export interface StartFile {
  readonly path: string;
  readonly mode: number;
  /** @param text empty if there is no such file */
  readonly edit: (text: string) => string;
}

interface StepBase {
  /** Unique in its plan, and the same in every retry, e.g. `join:node-2`. */
  readonly id: string;
  readonly title: string;
  /** The node whose warnings can explain a failure. Not needed if it is part of `id`, or runs the step's commands. */
  readonly node?: string;
  /** Milliseconds for the whole step. */
  readonly timeout: number;
  /**
   * A remark next to the title, until the step reports something itself, e.g. the form of the command in older
   * documentation.
   */
  readonly note?: string;
  /**
   * Why its undo would do harm now, or null. The undo waits for that, and fails without a change if the reason remains.
   */
  readonly undoGuard?: (view: LabView) => string | null;
}

/**
 * An execution is a list of steps. Recipes build it as data, and `execute.ts` runs it. Each kind of step knows how to
 * undo what it created.
 */
export type Step =
  /**
   * `image` is the folder in `resources/images/`, `tag` the image's name in the engine. With `vm`, a disk is made of
   * it. Undo keeps images.
   */
  | (StepBase & {
      readonly kind: 'image';
      readonly image: string;
      readonly tag: string;
      readonly vm?: true | undefined;
    })
  /** Creates networks, one after the other. */
  | (StepBase & { readonly kind: 'networks'; readonly networks: readonly NetworkSpec[] })
  /**
   * Creates all nodes in parallel, then starts them in parallel. So if a node was never started, the lab was never set
   * up. `first` is started before the others; use it if the others connect to it as soon as they run, because the first
   * packet to an address that does not exist yet costs a second.
   */
  | (StepBase & {
      readonly kind: 'nodes';
      readonly nodes: readonly NodeSpec[];
      readonly first?: string;
      /**
       * Short names of nodes whose containers are removed first. Undo keeps their new ones, so that the lab loses no
       * node.
       */
      readonly replaces?: readonly string[];
      /** What the other nodes have to be told after an undo has removed these. */
      readonly afterUndo?: readonly NodeCommand[];
    })
  /**
   * Runs the chains in parallel, and the commands of each chain one after the other. A non-zero exit code fails the
   * step. `undo` reverts what the commands changed on other nodes; it is not needed if it is enough to remove the
   * step's nodes.
   */
  | (StepBase & {
      readonly kind: 'commands';
      readonly chains: readonly (readonly NodeCommand[])[];
      /** It changes nothing and comes before the steps that do. Its failure is a refusal, 'input/invalid'. */
      readonly isCheck?: true;
      readonly undo?: readonly NodeCommand[];
      /**
       * Whether the output of a failed `undo` command means that there was nothing to undo. Other failures are reported
       * to the user. Without this function none are.
       */
      readonly nothingToUndo?: (output: string) => boolean;
      /**
       * The lab must not stay as this step leaves it, e.g. without a primary. If the run fails, `undo` runs without
       * asking the user.
       */
      readonly undoAtOnce?: true;
      /**
       * Earlier steps must not be undone once this one has had its effect: starting the old primary after a promotion
       * would split the cluster. If this step has failed, they are undone only if the command `hadNoEffect` succeeds,
       * after the step's own `undo`. Without that command they never are.
       */
      readonly noWayBack?: {
        readonly hadNoEffect?: NodeCommand;
        /** The lab would be left half changed, so a cancel only takes effect at the next `wait` step. */
        readonly mustFinish?: true;
      };
      /** Runs in parallel with the previous step, of kind `nodes`: each chain starts as soon as its node runs. */
      readonly asNodesStart?: true;
      /** Runs in parallel with the previous step. The next step waits for both. */
      readonly beside?: true;
      /** Explains a failure or timeout and how to fix it. Null if the command's own output says it best. */
      readonly explain?: (output: string, command: NodeCommand, timedOut: boolean) => Explanation | null;
      /**
       * Commands that prepare the nodes for a second attempt after a failure or timeout. After them, the failed command
       * runs again with a new time limit, and then the rest of the chain. The step lists all of these after the failed
       * command. Null fails the step at once, as does a second failure.
       */
      readonly again?: (command: NodeCommand, output: string, timedOut: boolean) => readonly NodeCommand[] | null;
      /** Needed if the commands of `again` erase something. */
      readonly retryGuard?: RetryGuard;
      /**
       * Whether this output means that the command is only refused temporarily. It is then repeated until the step's
       * time limit.
       */
      readonly busy?: (output: string) => boolean;
    })
  /**
   * Runs commands that depend on the output of earlier ones, e.g. to compare two copies before one is erased. `run`
   * throws to refuse the rest of the plan, and returns its result in words. `timeout` is for each command. It has no
   * undo and no script, so it is not for the deploy of a new lab.
   */
  | (StepBase & {
      readonly kind: 'procedure';
      readonly run: (operator: Operator, task: Pick<Task, 'signal' | 'note'>) => Promise<string>;
    })
  /** Copies files from one node to others, under the same paths, e.g. certificates. */
  | (StepBase & {
      readonly kind: 'copy';
      readonly from: string;
      readonly to: readonly string[];
      readonly paths: readonly string[];
    })
  /**
   * Waits until `unmet` returns null for the observed lab. Until then, it returns what is still missing, in words.
   * `script` are commands that wait for the same in an exported script.
   */
  | (StepBase & {
      readonly kind: 'wait';
      readonly unmet: (view: LabView) => string | null;
      readonly script: readonly NodeCommand[];
      /** Describes the result, from the first view with nothing missing. It becomes the note of the step. */
      readonly tells?: (view: LabView) => string;
      /** Values from that view, by the names under which later commands use them as captured words. */
      readonly captures?: (view: LabView) => Readonly<Record<string, string>>;
    })
  /** Kills nodes without a clean shutdown. Undo starts them again. */
  | (StepBase & { readonly kind: 'power-cut'; readonly nodes: readonly string[] })
  /** Does to a node what its menu does. */
  | (StepBase & {
      readonly kind: 'node';
      readonly node: string;
      readonly action: 'start' | 'kill' | 'resume' | 'cut' | 'reconnect';
      /** Of the node before the step, for the commands that are shown. */
      readonly addresses: readonly NodeAddress[];
      /**
       * Written before a start. Not every engine can do that: the note then says so, and later steps must not rely on
       * it.
       */
      readonly file?: StartFile;
      /**
       * Runs without a question if the run fails before the node is reconnected. `restore` is left out if the node
       * still runs.
       */
      readonly undo?: 'stop' | 'pause' | 'reconnect';
    })
  /**
   * Runs a function of the backend instead of commands in a node, e.g. a drill's fault. `lines` are the commands a user
   * would type for it.
   */
  | (StepBase & {
      readonly kind: 'work';
      readonly lines: readonly { readonly on: string; readonly line: string }[];
      readonly run: (task: Task, onCommand: OnCommand) => Promise<void>;
      /** Must work when it is called twice. */
      readonly undo?: () => Promise<void>;
    })
  /**
   * Removes nodes, given by their short names, in parallel. With `keepVolumes` their data is kept for a new container
   * (`NodeSpec.takesOver`). Undo creates and starts the containers in `again` with that data, if they do not exist.
   */
  | (StepBase & {
      readonly kind: 'remove-nodes';
      readonly nodes: readonly string[];
      readonly keepVolumes?: true;
      readonly again?: readonly NodeSpec[];
    })
  /** Removes networks, given by their full names, in parallel. */
  | (StepBase & { readonly kind: 'remove-networks'; readonly networks: readonly string[] })
  | (StepBase & { readonly kind: 'remove-volumes'; readonly volumes: readonly string[] });

export type StepOf<K extends Step['kind']> = Extract<Step, { readonly kind: K }>;

/** Whether a step only checks that the rest of its plan can work. */
export const isCheck = (step: Step): boolean => step.kind === 'commands' && step.isCheck === true;

/** The nodes on which an operator would type the commands of a step. */
export function nodesOf(step: Step): readonly string[] {
  if (step.kind === 'commands') return step.chains.flat().map(({ node }) => node);
  if (step.kind === 'wait') return step.script.map(({ node }) => node);
  return step.kind === 'copy' ? [step.from, ...step.to] : [];
}
