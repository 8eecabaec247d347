import { toWireError } from '../../../shared/errors.ts';
import type { Engine } from '../../engines/engine.ts';
import { SharedValues } from './shared-values.ts';
import type { OnCommand } from './shell-commands.ts';
import type { Terminal } from './terminal.ts';
import type { Typist } from './typist.ts';

/** A command that the user has started in a terminal. */
export interface TypedCommand {
  readonly terminalId: string;
  readonly node: string;
  /** As it was typed. It can have several lines. */
  readonly text: string;
}

export type OnTyped = (command: TypedCommand) => ReturnType<OnCommand>;

/** A terminal whose shell waits for a command. */
export interface IdleShell {
  /** The key that a page opened it with. */
  readonly key: string;
  readonly typist: Pick<Typist, 'type'>;
}

/** Milliseconds for a page to open a terminal, or for a command in it to end. */
const idleTimeout = 8000;

/** The shells in the terminals of each lab, as walkthroughs use them: their commands and their variables. */
export class LabShells {
  readonly #values: SharedValues;
  readonly #listeners = new Set<{ readonly lab: string; readonly onTyped: OnTyped }>();
  readonly #waiting = new Set<() => void>();
  readonly #nodeIds = new WeakMap<Terminal, string>();
  /** The last write of values into the node of a terminal. */
  readonly #written = new WeakMap<Terminal, Promise<void>>();

  constructor(
    engine: Pick<Engine, 'exec'>,
    private readonly terminalsOf: (lab: string) => readonly Terminal[],
  ) {
    this.#values = new SharedValues(engine);
  }

  /** Calls back with each command that the user starts in a lab. Returns a function that stops this. */
  watch(lab: string, onTyped: OnTyped): () => void {
    const listener = { lab, onTyped };
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Makes these the variables of all shells in a lab, also of later ones. Resolves when the open ones have them. */
  async share(lab: string, values: ReadonlyMap<string, string>): Promise<void> {
    const open = this.terminalsOf(lab).filter(({ state }) => state === 'open');
    if (this.#values.set(lab, values)) for (const terminal of open) this.#write(terminal);
    await Promise.all(open.flatMap((terminal) => this.#written.get(terminal) ?? []));
  }

  /**
   * Waits for a terminal on a node whose shell is at its prompt. Null if there is none within 8 s, or if the wait is
   * cancelled.
   */
  async idleOn(lab: string, node: string, signal: AbortSignal): Promise<IdleShell | null> {
    const found = await new Promise<Terminal | null>((resolve) => {
      const finish = (terminal: Terminal | null) => {
        clearTimeout(timer);
        signal.removeEventListener('abort', giveUp);
        this.#waiting.delete(look);
        resolve(terminal);
      };
      const giveUp = () => finish(null);
      const look = () => {
        const idle = this.terminalsOf(lab).find((terminal) => terminal.node === node && terminal.typist.isIdle);
        if (idle !== undefined) finish(idle);
      };
      const timer = setTimeout(giveUp, idleTimeout);
      signal.addEventListener('abort', giveUp);
      this.#waiting.add(look);
      look();
    });
    if (found !== null) await this.#written.get(found);
    return found;
  }

  /**
   * The keys of a node's terminals in which the user has opened a program. After a command of a walkthrough, the next
   * one can be typed ahead.
   */
  busyOn(lab: string, node: string): readonly string[] {
    const busy = this.terminalsOf(lab).filter((one) => one.node === node && one.typist.commands.isOccupied);
    return busy.map(({ key }) => key);
  }

  /** Called when a terminal has a new shell. */
  opened(terminal: Terminal, nodeId: string): void {
    this.#nodeIds.set(terminal, nodeId);
    this.#write(terminal);
  }

  /** Called when the user starts a command. */
  started({ lab, terminalId, node }: Terminal, text: string): ReturnType<OnCommand> {
    const listeners = [...this.#listeners].filter((listener) => listener.lab === lab);
    const ends = listeners.flatMap(({ onTyped }) => onTyped({ terminalId, node, text }) ?? []);
    return ends.length === 0 ? null : (end) => ends.forEach((onEnd) => onEnd(end));
  }

  /** Called when any shell shows its prompt. */
  becameIdle(): void {
    for (const look of [...this.#waiting]) look();
  }

  #write(terminal: Terminal): void {
    const writing = this.#values.write(terminal.lab, this.#nodeIds.get(terminal) ?? '').catch((thrown: unknown) => {
      const { code, message } = toWireError(thrown);
      // The next shell of a node that has just ended gets them.
      if (terminal.state === 'open' && !['node/not-running', 'engine/not-found'].includes(code))
        terminal.printNotice(`The variables of the walkthrough could not be set in this shell: ${message}`);
    });
    this.#written.set(terminal, writing);
  }
}
