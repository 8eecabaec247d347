import { randomUUID } from 'node:crypto';
import { LabError } from '../../../shared/errors.ts';
import type { Engine } from '../../engines/engine.ts';
import { buildSharedVariablesScript, writeSharedVariablesCommand } from './shell-hooks.ts';

/**
 * Variables that mean something to the shell. They are never shared, because overwriting one would break every later
 * command.
 */
const reservedNames =
  /^(?:PATH|HOME|IFS|PWD|TERM|LANG|E?UID|PPID|PS\d|PROMPT_COMMAND|(?:BASH|HIST|SHELL|LD_|LC_)\w*|_)$/;

/**
 * The variables that all shells of a lab share, e.g. a walkthrough's `$token`. They are written to a file in each node,
 * which the shells read before each command.
 */
export class SharedShellVariables {
  /** The variables, by lab. A variable that is no longer shared has the value null, so that shells unset it. */
  readonly #variablesByLab = new Map<string, ReadonlyMap<string, string | null>>();
  /** Writes run in order, so that a node never ends up with older values. */
  readonly #lastWriteByLab = new Map<string, Promise<unknown>>();

  constructor(private readonly engine: Pick<Engine, 'exec'>) {}

  /** Replaces a lab's variables in memory. Returns whether anything has changed. */
  set(lab: string, values: ReadonlyMap<string, string>): boolean {
    const previous = this.#variablesByLab.get(lab) ?? new Map<string, null>();
    // All previous variables start as dropped, and those that are still shared get their value again.
    const updated = new Map<string, string | null>([...previous.keys()].map((name) => [name, null]));
    for (const [name, value] of values) if (!reservedNames.test(name)) updated.set(name, value);
    this.#variablesByLab.set(lab, updated);
    return [...updated].some(([name, value]) => previous.get(name) !== value);
  }

  /** Writes the lab's current variables into a node, if there are any. @throws LabError if they cannot be written */
  writeToNode(lab: string, nodeId: string): Promise<void> {
    const writeNow = async () => {
      const values = this.#variablesByLab.get(lab);
      if (values === undefined || values.size === 0) return;
      const stdin = buildSharedVariablesScript(values, randomUUID());
      const { exitCode, stderr } = await this.engine.exec(nodeId, writeSharedVariablesCommand, {
        timeoutMs: 10_000,
        stdin,
      });
      if (exitCode !== 0) throw new LabError('command/failed', stderr.trim() || `Exit code ${exitCode}.`);
    };
    const queuedWrite = (this.#lastWriteByLab.get(lab) ?? Promise.resolve()).then(writeNow, writeNow);
    this.#lastWriteByLab.set(lab, queuedWrite);
    return queuedWrite;
  }
}
