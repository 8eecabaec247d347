import { randomUUID } from 'node:crypto';
import { LabError } from '../../../shared/errors.ts';
import type { Engine } from '../../engines/engine.ts';
import { valuesScript, writeValues } from './shell-hooks.ts';

/** Variables that mean something to the shell. A value with such a name would break every command after it. */
const shellsOwn = /^(?:PATH|HOME|IFS|PWD|TERM|LANG|E?UID|PPID|PS\d|PROMPT_COMMAND|(?:BASH|HIST|SHELL|LD_|LC_)\w*|_)$/;

/** Variables that all shells of a lab have, e.g. `$token` of a walkthrough. */
export class SharedValues {
  /** By lab. A name that was shared before and no longer is has null. */
  readonly #values = new Map<string, ReadonlyMap<string, string | null>>();
  /** By lab: the last write. They run in order, so that a node never ends with older values. */
  readonly #writing = new Map<string, Promise<unknown>>();

  constructor(private readonly engine: Pick<Engine, 'exec'>) {}

  /** Returns whether anything has changed. */
  set(lab: string, values: ReadonlyMap<string, string>): boolean {
    const before = this.#values.get(lab) ?? new Map<string, null>();
    const next = new Map<string, string | null>([...before.keys()].map((name) => [name, null]));
    for (const [name, value] of values) if (!shellsOwn.test(name)) next.set(name, value);
    this.#values.set(lab, next);
    return [...next].some(([name, value]) => before.get(name) !== value);
  }

  /** Gives a node the present values of its lab, if that has any. @throws LabError if they cannot be written */
  write(lab: string, nodeId: string): Promise<void> {
    const write = async () => {
      const values = this.#values.get(lab);
      if (values === undefined || values.size === 0) return;
      const stdin = valuesScript(values, randomUUID());
      const { exitCode, stderr } = await this.engine.exec(nodeId, writeValues, { timeout: 10_000, stdin });
      if (exitCode !== 0) throw new LabError('command/failed', stderr.trim() || `Exit code ${exitCode}.`);
    };
    const writing = (this.#writing.get(lab) ?? Promise.resolve()).then(write, write);
    this.#writing.set(lab, writing);
    return writing;
  }
}
