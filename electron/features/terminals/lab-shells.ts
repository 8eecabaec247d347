import { toWireError } from '../../../shared/errors.ts';
import type { Engine } from '../../engines/engine.ts';
import { SharedShellVariables } from './shared-shell-variables.ts';
import type { OnCommand } from './shell-commands.ts';
import type { Terminal } from './terminal.ts';
import type { TerminalTypist } from './typist.ts';

/** A command that the user has started in a terminal. */
export interface TypedCommand {
  readonly terminalId: string;
  readonly node: string;
  /** The command as it was typed. It can have several lines. */
  readonly text: string;
}

/** Called when the user starts a command. */
export type OnTyped = (command: TypedCommand) => CommandEndListener;

/** The function to call when a command ends, or null if its end is of no interest. */
type CommandEndListener = ReturnType<OnCommand>;

/** A terminal whose shell waits for a command. */
export interface IdleShell {
  /** The key with which the user interface opened the terminal. */
  readonly key: string;
  /** Types commands into the shell. */
  readonly typist: Pick<TerminalTypist, 'type'>;
}

/**
 * How long to wait for an idle shell: the time for the user interface to open a terminal, or for a command in it to
 * end.
 */
const idleTimeoutMs = 8000;

/**
 * Gives walkthroughs access to the shells in a lab's terminals: they can watch the commands that the user types, find
 * an idle shell to type in, and share variables with all shells.
 */
export class LabShells {
  readonly #sharedVariables: SharedShellVariables;
  readonly #listeners = new Set<{ readonly lab: string; readonly onTyped: OnTyped }>();
  readonly #idleWaiters = new Set<() => void>();
  readonly #nodeIds = new WeakMap<Terminal, string>();
  /** For each terminal, the latest write of the shared variables into the terminal's node. */
  readonly #lastVariablesWrite = new WeakMap<Terminal, Promise<void>>();

  constructor(
    engine: Pick<Engine, 'exec'>,
    private readonly listTerminals: (lab: string) => readonly Terminal[],
  ) {
    this.#sharedVariables = new SharedShellVariables(engine);
  }

  /** Calls `onTyped` with each command that the user starts in a lab. Returns a function that unsubscribes. */
  watch(lab: string, onTyped: OnTyped): () => void {
    const listener = { lab, onTyped };
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /**
   * Sets the shared variables of all shells in a lab, including future ones. Resolves when the open shells have them.
   */
  async shareVariables(lab: string, values: ReadonlyMap<string, string>): Promise<void> {
    const openTerminals = this.listTerminals(lab).filter(({ state }) => state === 'open');
    const hasChanged = this.#sharedVariables.set(lab, values);
    if (hasChanged) for (const terminal of openTerminals) this.#writeVariables(terminal);
    await Promise.all(openTerminals.flatMap((terminal) => this.#lastVariablesWrite.get(terminal) ?? []));
  }

  /**
   * Waits until a terminal of the node has a shell at its prompt. Returns null after a timeout, or if the wait is
   * cancelled.
   */
  async waitForIdleShell(lab: string, node: string, signal: AbortSignal): Promise<IdleShell | null> {
    const idleTerminal = await new Promise<Terminal | null>((resolve) => {
      const finish = (terminal: Terminal | null) => {
        clearTimeout(timer);
        signal.removeEventListener('abort', abandon);
        this.#idleWaiters.delete(checkIdle);
        resolve(terminal);
      };
      const abandon = () => finish(null);
      const checkIdle = () => {
        const idle = this.listTerminals(lab).find((terminal) => terminal.node === node && terminal.typist.isIdle);
        if (idle !== undefined) finish(idle);
      };
      const timer = setTimeout(abandon, idleTimeoutMs);
      signal.addEventListener('abort', abandon);
      this.#idleWaiters.add(checkIdle);
      checkIdle();
    });
    if (idleTerminal !== null) await this.#lastVariablesWrite.get(idleTerminal);
    return idleTerminal;
  }

  /**
   * Returns the keys of a node's terminals in which the user is running a program, such as an editor. A command that a
   * walkthrough has started does not count, since the walkthrough's next command can be typed ahead.
   */
  listBusyTerminalKeys(lab: string, node: string): readonly string[] {
    const busy = this.listTerminals(lab).filter(
      (terminal) => terminal.node === node && terminal.typist.commandTracker.isUnwatchedCommandRunning,
    );
    return busy.map(({ key }) => key);
  }

  /** Called when a terminal has a new shell. */
  onShellOpened(terminal: Terminal, nodeId: string): void {
    this.#nodeIds.set(terminal, nodeId);
    this.#writeVariables(terminal);
  }

  /** Called when the user starts a command. */
  onCommandStarted({ lab, terminalId, node }: Terminal, text: string): CommandEndListener {
    const listeners = [...this.#listeners].filter((listener) => listener.lab === lab);
    const endListeners = listeners.flatMap(({ onTyped }) => onTyped({ terminalId, node, text }) ?? []);
    return endListeners.length === 0 ? null : (end) => endListeners.forEach((onEnd) => onEnd(end));
  }

  /** Called when any shell shows its prompt. */
  onShellIdle(): void {
    for (const checkIdle of [...this.#idleWaiters]) checkIdle();
  }

  /** Starts writing the shared variables into a terminal's node. A failure is printed in the terminal. */
  #writeVariables(terminal: Terminal): void {
    const writing = this.#sharedVariables
      .writeToNode(terminal.lab, this.#nodeIds.get(terminal) ?? '')
      .catch((thrown: unknown) => {
        const { code, message } = toWireError(thrown);
        // A node that has just stopped needs no notice, because its next shell gets the variables.
        const hasNodeStopped = ['node/not-running', 'engine/not-found'].includes(code);
        if (terminal.state === 'open' && !hasNodeStopped)
          terminal.printNotice(`The variables of the walkthrough could not be set in this shell: ${message}`);
      });
    this.#lastVariablesWrite.set(terminal, writing);
  }
}
