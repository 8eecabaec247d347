import type { PowerChange } from '../../../shared/model/history.ts';
import type { NetworkSpec, NodeSpec } from '../../engines/specs.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { NodeAddress } from '../../../shared/model/node.ts';
import type { GuideStepOf } from './guide-step.ts';
import type { SecretValues } from '../../../shared/model/secret-markers.ts';

/**
 * One argument of a command: literal text, or a reference to the trimmed output of an earlier command, by the name of
 * its `capture`. A captured secret is masked on every screen and in every record. An exported script uses a shell
 * variable for it.
 */
export type CommandArgument = string | { readonly captured: string };

/**
 * Resolves a command's arguments by substituting the captured values. A value that has not been captured becomes the
 * empty string.
 */
export function resolveArguments(
  args: readonly CommandArgument[],
  captured: ReadonlyMap<string, string>,
): readonly string[] {
  return args.map((word) => (typeof word === 'string' ? word : (captured.get(word.captured) ?? '')));
}

/** A command to run in a node. */
export interface NodeCommand {
  readonly node: string;
  /**
   * If the node is known only while the plan runs: the name of the captured value that identifies it. Until then,
   * `node` is shown.
   */
  readonly nodeFrom?: string;
  /** The command's argv, as a user would type it. */
  readonly words: readonly CommandArgument[];
  /** The command's environment variables, in addition to those of the node. */
  readonly environment?: Readonly<Record<string, CommandArgument>>;
  /** Converts the value of a secret to the syntax around its marker, if that quotes the user's text. */
  readonly escapeSecret?: (value: string) => string;
  /** Stores the trimmed stdout under this name, for later commands. With `secret`, the value is masked everywhere. */
  readonly capture?: {
    readonly name: string;
    readonly secret: boolean;
    /** Captures only the last line. */
    readonly lastLineOnly?: true;
    /**
     * Set if nothing is known about the value's format. The value then also counts as a secret if it looks like one,
     * and no part of such a secret is shown.
     */
    readonly hasUnknownFormat?: true;
    /** For a command of a `GuideStep`: prints the value again after the user has run the step, and changes nothing. */
    readonly recall?: NodeCommand;
  };
  /**
   * The command's stdin: these parts concatenated, with a newline at the end. An exported script uses a here-document.
   */
  readonly stdin?: readonly CommandArgument[];
  /**
   * An alternative to `stdin` for a text that is too long to be shown. The displayed command ends with `< NAME`
   * instead. Not for plans that are exported as a script.
   */
  readonly input?: { readonly name: string; readonly text: string };
  /**
   * Set if the command is meant to demonstrate a failure: the step succeeds if the exit code is not zero, and fails if
   * it is zero.
   */
  readonly expectsFailure?: true;
  /**
   * For a command that gives up after a time of its own: whether it may have done so with this output, and is safe to
   * repeat. It then runs again if the machine is slow.
   */
  readonly isOwnTimeout?: (output: string) => boolean;
  /** Explains a failure of this command, from its output, unless its step does. Not called for a timeout. */
  readonly explainFailure?: (output: string) => FailureExplanation | null;
  /** The step of the product's guide that the command belongs to. Missing for Quorate's plumbing. */
  readonly guide?: GuideStepOf<NodeCommand>;
  /** Set on the command that stands for its `guide` step in a list. */
  readonly isMain?: true;
  /** For a script: returns the line in it that runs the product, with the values that are known. */
  readonly formatMainLine?: (capturedValues: ReadonlyMap<string, string>) => string;
  /** For a script: returns an equivalent that is shorter to type. */
  readonly byHand?: (capturedValues: ReadonlyMap<string, string>) => NodeCommand | string;
}

/** A recipe's explanation of why a command failed, and optionally how to fix it. */
export interface FailureExplanation {
  readonly message: string;
  readonly fix?: string;
  /** The attempt has left something behind that makes every further one fail, until the node is reset. */
  readonly needsReset?: true;
  /** The command has found no daemon to talk to, about which the observer warns for as long as that lasts. */
  readonly needsDaemon?: true;
}

/** Decides from the observed lab whether a failed command may be retried. */
export interface RetryGuard {
  /**
   * Whether the command has had its effect after all, e.g. a join that the daemon completed after its client timed out.
   */
  hasSucceeded(view: LabView): boolean;
  /** Returns why a retry would do harm now, or null. The step waits for null, and fails if the reason persists. */
  unmet(view: LabView): string | null;
  /** The commands to run if the preparation of the retry fails or is cancelled. */
  readonly rollback: readonly NodeCommand[];
}

/** The context that is passed to the function of a `work` step. */
export interface StepTaskContext {
  readonly signal: AbortSignal;
  /** Shows this text next to the step's title. */
  note(text: string): void;
  /** Notifies the run's watchers of a change that is not part of its steps. */
  notifyChange(): void;
}

/** Adds an engine call to the record of a `work` step as it starts, together with the equivalent command line. */
export type EngineCallRecorder = (line: string, done: Promise<unknown>, powerChange?: PowerChange) => void;

/** The exit code and output of a command in a node. */
export interface NodeCommandResult {
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** The maximum number of characters of output that {@link Operator.runWithLargeOutput} retains. */
export const maxReadOutputChars = 256 * 2 ** 20;

/**
 * Runs commands and reads files in a lab's nodes. It is passed to the function of a `procedure` step, where users see
 * each command with its output.
 */
export interface Operator {
  /**
   * Runs a command that must succeed.
   * @returns the trimmed stdout
   * @throws LabError 'command/failed' | 'command/timeout'
   */
  run(command: NodeCommand): Promise<string>;
  /** Like `run`, e.g. for a database dump. The output is not trimmed, and users see only the command's errors. */
  runWithLargeOutput(command: NodeCommand): Promise<string>;
  /**
   * Runs a command whose failure is a valid result, and returns its exit code and output.
   * @throws LabError 'command/timeout'
   */
  attempt(command: NodeCommand, onOutput?: (text: string) => void): Promise<NodeCommandResult>;
  /**
   * Reads a text file, even from a node that is not running. Returns null if there is no such file.
   * @throws LabError 'engine/*'
   */
  readFile(node: string, path: string): Promise<string | null>;
  /**
   * Reads the files in a folder, by name. Returns null if there is no such folder.
   * @throws LabError if it cannot be read, or if the path is a symbolic link
   */
  readFolder(node: string, path: string): Promise<ReadonlyMap<string, Uint8Array> | null>;
  /** Lists the names in a folder, including those of subfolders and links. Returns null if there is no such folder. */
  listFolder(node: string, path: string): Promise<readonly string[] | null>;
}

/** A file that is edited in a stopped node before the node is started. */
export interface StartFile {
  readonly path: string;
  readonly mode: number;
  /** Returns the new content. @param text the current content; empty if there is no such file */
  readonly edit: (text: string) => string;
}

interface StepBase {
  /** An id that is unique in the step's plan and the same in every retry, e.g. `join:node-2`. */
  readonly id: string;
  readonly title: string;
  /**
   * The node whose warnings can explain a failure of the step. Not needed if the node's name is part of `id`, or if the
   * step's commands run on that node.
   */
  readonly node?: string;
  /** The timeout of the whole step, in milliseconds. `patience.ts` extends it for commands and waits. */
  readonly timeout: number;
  /**
   * A remark shown next to the title until the step reports something itself, e.g. the form of the command in older
   * documentation.
   */
  readonly note?: string;
  /**
   * Returns why undoing the step would do harm now, or null. The undo waits for null, and fails without changing
   * anything if the reason persists.
   */
  readonly undoGuard?: (view: LabView) => string | null;
  /** In a deploy: the values of the markers in the lab's labels and commands, which no node has yet. */
  readonly labSecrets?: SecretValues;
  /** The secrets in the settings of the action that the step belongs to. They are masked everywhere. */
  readonly actionSecrets?: readonly string[];
  /** What commands have captured that the user has run in place of this plan's earlier steps. */
  readonly knownValues?: readonly { readonly capture: NonNullable<NodeCommand['capture']>; readonly value: string }[];
}

/**
 * One step of a plan. Recipes build a plan as data, a list of steps, and `execute.ts` runs it. Each kind of step has a
 * defined way to undo what it created.
 */
export type Step =
  /**
   * Builds a node image if it is missing. `image` is the folder in `resources/images/`, and `tag` the image's name in
   * the engine. With `vm`, a virtual machine disk is made from it. An undo keeps images.
   */
  | (StepBase & {
      readonly kind: 'image';
      readonly image: string;
      readonly tag: string;
      readonly vm?: true | undefined;
      /** Set if the user's packages or layer are part of the image. */
      readonly hasLayer?: true;
    })
  /** Creates networks, one after the other. */
  | (StepBase & { readonly kind: 'networks'; readonly networks: readonly NetworkSpec[] })
  /**
   * Creates all nodes in parallel, then starts them in parallel. So a node that was never started shows that its lab's
   * deploy did not finish.
   */
  | (StepBase & {
      readonly kind: 'nodes';
      readonly nodes: readonly NodeSpec[];
      /**
       * Set if the other nodes connect to this one at once. Connecting to an address that does not exist yet costs a
       * second.
       */
      readonly nodeToStartFirst?: string;
      /**
       * The short names (e.g. `node-2`) of nodes whose old containers are removed first. An undo keeps their new
       * containers, so that the lab loses no node.
       */
      readonly replacedNodes?: readonly string[];
      /** The commands that inform the other nodes after an undo has removed these nodes. */
      readonly commandsAfterUndo?: readonly NodeCommand[];
    })
  /**
   * Runs the chains in parallel, and the commands of each chain one after the other. A non-zero exit code fails the
   * step.
   */
  | (StepBase & {
      readonly kind: 'commands';
      readonly chains: readonly (readonly NodeCommand[])[];
      /**
       * Marks a precondition check, which changes nothing and comes before the steps that do. Its failure is reported
       * as a refusal, 'input/invalid'.
       */
      readonly isCheck?: true;
      /** Reverts what the commands have changed. Not needed if the undo removes all nodes that they have changed. */
      readonly undo?: readonly NodeCommand[];
      /**
       * Whether the output of a failed `undo` command means that there was nothing to undo. Other failures are reported
       * to the user. Without this function, no failure is reported.
       */
      readonly isUndoFailureHarmless?: (output: string) => boolean;
      /**
       * Set if the lab must not stay as this step leaves it, e.g. without a primary. If the run fails, `undo` then runs
       * without asking the user.
       */
      readonly undoesWithoutAsking?: true;
      /**
       * Marks a point of no return: earlier steps must not be undone once this one has had its effect. For example,
       * starting the old primary after a promotion would cause a split brain. If this step fails, its own `undo` runs
       * first. Earlier steps are then undone only if `noEffectCheck` is given and succeeds.
       */
      readonly irreversible?: {
        /** A command that succeeds if the step has had no effect. */
        readonly noEffectCheck?: NodeCommand;
        /** Defers a cancellation until the next `wait` step, because the lab would otherwise be left half changed. */
        readonly defersCancellation?: true;
      };
      /**
       * Runs this step in parallel with the previous one, which must be of the kind `nodes`: each chain starts as soon
       * as its node is running.
       */
      readonly runsAsEachNodeStarts?: true;
      /** Runs this step in parallel with the previous one. The next step waits for both. */
      readonly runsWithPrevious?: true;
      /**
       * Explains a failure or timeout, and how to fix it. Returns null if the command's own output is the best
       * explanation.
       */
      readonly explainFailure?: (output: string, command: NodeCommand, timedOut: boolean) => FailureExplanation | null;
      /**
       * Returns the commands that prepare the nodes for a second attempt after a failure or timeout. After them, the
       * failed command runs again with a new timeout, followed by the rest of the chain. The step's record lists all of
       * these after the failed command. Returning null fails the step at once, as does a second failure.
       */
      readonly prepareRetry?: (
        command: NodeCommand,
        output: string,
        timedOut: boolean,
      ) => readonly NodeCommand[] | null;
      /** Guards the second attempt. Required if the commands of `prepareRetry` erase something. */
      readonly retryGuard?: RetryGuard;
      /**
       * Whether this output means that the command is only refused temporarily. If so, it is repeated until the step's
       * timeout.
       */
      readonly isTemporaryRefusal?: (output: string) => boolean;
    })
  /**
   * Runs commands that depend on the output of earlier ones, e.g. to compare two replicas before one is erased. `run`
   * throws to stop the plan, and otherwise returns a description of its result. Here, `timeout` applies to each
   * command. The step can be neither undone nor exported as a script, so do not use it in the deploy of a new lab.
   */
  | (StepBase & {
      readonly kind: 'procedure';
      readonly run: (operator: Operator, task: Pick<StepTaskContext, 'signal' | 'note'>) => Promise<string>;
    })
  /** Copies files from one node to others, under the same paths, e.g. certificates. */
  | (StepBase & {
      readonly kind: 'copy';
      readonly from: string;
      readonly to: readonly string[];
      readonly paths: readonly string[];
    })
  /**
   * Waits until `unmet` returns null for the observed lab. Until then, `unmet` returns a description of what is still
   * missing. In an exported script, `exportedCommands` wait for the same condition.
   */
  | (StepBase & {
      readonly kind: 'wait';
      readonly unmet: (view: LabView) => string | null;
      readonly exportedCommands: readonly NodeCommand[];
      /** Describes the result, from the first view that meets the condition. The text becomes the step's note. */
      readonly describeResult?: (view: LabView) => string;
      /** Extracts values from that view, by the names under which later commands refer to them as captured values. */
      readonly captureValues?: (view: LabView) => Readonly<Record<string, string>>;
    })
  /** Kills nodes without a clean shutdown. Undo starts them again. */
  | (StepBase & { readonly kind: 'power-cut'; readonly nodes: readonly string[] })
  /** Applies an action to one node, exactly as the node's menu does. */
  | (StepBase & {
      readonly kind: 'node';
      readonly node: string;
      readonly action: 'start' | 'kill' | 'resume' | 'cut' | 'reconnect';
      /** The node's addresses before the step, for the commands that are displayed. */
      readonly addresses: readonly NodeAddress[];
      /**
       * A file to write before a start. Not every engine can do that. The step's note then says so, and later steps
       * must not rely on the file.
       */
      readonly file?: StartFile;
      /**
       * The action that undoes this step. It runs without asking the user if the run fails before the node is
       * reconnected. An undo by `reconnect` is skipped if the node is running, because clients would reach it in its
       * old role.
       */
      readonly undo?: 'stop' | 'pause' | 'reconnect';
    })
  /**
   * Runs a function in the backend instead of commands in a node, e.g. to inject a drill's fault. `commandLines` are
   * the equivalent commands that a user would type.
   */
  | (StepBase & {
      readonly kind: 'work';
      readonly commandLines: readonly { readonly on: string; readonly line: string }[];
      readonly run: (task: StepTaskContext, onCommand: EngineCallRecorder) => Promise<void>;
      /** Reverts the work. It must be idempotent. */
      readonly undo?: () => Promise<void>;
    })
  /**
   * Removes nodes, given by their short names, in parallel. With `keepVolumes`, their data is retained for a new
   * container (`NodeSpec.takesOver`). An undo creates and starts the containers in `recreateOnUndo` with that data,
   * unless they exist.
   */
  | (StepBase & {
      readonly kind: 'remove-nodes';
      readonly nodes: readonly string[];
      readonly keepVolumes?: true;
      readonly recreateOnUndo?: readonly NodeSpec[];
    })
  /** Removes networks, given by their full names, in parallel. */
  | (StepBase & { readonly kind: 'remove-networks'; readonly networks: readonly string[] })
  | (StepBase & { readonly kind: 'remove-volumes'; readonly volumes: readonly string[] });

/** The step of one kind, e.g. `StepOf<'wait'>`. */
export type StepOf<K extends Step['kind']> = Extract<Step, { readonly kind: K }>;

/** Whether a step only checks that the rest of its plan can work. */
export const isCheckStep = (step: Step): boolean => step.kind === 'commands' && step.isCheck === true;

/**
 * Lists the nodes in which a step runs commands or copies files. For a wait, these are the nodes of its
 * `exportedCommands`.
 */
export function listStepNodes(step: Step): readonly string[] {
  if (step.kind === 'commands') return step.chains.flat().map(({ node }) => node);
  if (step.kind === 'wait') return step.exportedCommands.map(({ node }) => node);
  return step.kind === 'copy' ? [step.from, ...step.to] : [];
}
