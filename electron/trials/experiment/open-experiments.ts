import { access } from 'node:fs/promises';
import { hostname, uptime } from 'node:os';
import { join } from 'node:path';
import * as v from 'valibot';
import { LabError } from '../../../shared/errors.ts';
import type { Found } from '../../engines/found.ts';
import { isAlive } from '../../lib/is-alive.ts';
import { parsed, StateFile } from '../../state/state-file.ts';

const names = v.pipe(v.array(v.string()), v.readonly());
const optional = v.exactOptional(v.number());

const record = v.object({
  id: v.string(),
  /** The process that runs it, and since when. Null if that has given up. */
  process: v.nullable(v.object({ host: v.string(), pid: v.number(), at: v.number() })),
  /** The ids of the lab's containers. A lab that was deployed again or restored has others. */
  containers: names,
  /** The nodes with a client. */
  clients: names,
  /** Whether its schedule has begun. Before that, it has only written its marks. */
  hasBegun: v.boolean(),
  /** The faults of links from before the experiment. Null if it changes no link. */
  links: v.nullable(
    v.pipe(
      v.array(
        v.object({
          network: v.string(),
          from: v.string(),
          to: v.string(),
          delayMs: v.number(),
          loss: v.number(),
          jitterMs: optional,
          rateKbit: optional,
          port: optional,
          until: optional,
        }),
      ),
      v.readonly(),
    ),
  ),
  /** The nodes that it may have stopped, paused or disconnected. */
  broken: names,
  /** The leader at its beginning, then each node that it has begun to promote. */
  leaders: names,
  /** A digest of the data that all nodes had at the beginning, apart from the clients' rows. Null if that is not known. */
  digest: v.nullable(v.string()),
});

/** What is needed to put a lab back after an experiment. Each change is noted before it is made. */
export type OpenExperiment = v.InferOutput<typeof record>;

/** For the record of an experiment that this process runs. */
export const thisProcess = (): OpenExperiment['process'] => ({ host: hostname(), pid: process.pid, at: Date.now() });

/** The records of experiments that have not put their labs back, a file for each lab. */
export class OpenExperiments {
  constructor(private readonly folder: string) {}

  /** Only for a lab without a run in this process. Null if it has no experiment that runs, or was interrupted. */
  async of(lab: string, found: Found): Promise<{ readonly record: OpenExperiment; readonly runs: boolean } | null> {
    const open = recordIn(await this.#fileOf(lab).readJson(), found);
    return open && { record: open, runs: runs(open) };
  }

  /** @throws LabError 'lab/busy' if the lab has such a record already; Error of the file system */
  begin(lab: string, found: Found, open: OpenExperiment): Promise<void> {
    return this.#fileOf(lab).change((text) => {
      const other = recordIn(parsed(text ?? ''), found);
      if (other !== null) throw busyError(lab, runs(other));
      return { text: JSON.stringify(open) };
    });
  }

  /** @throws Error of the file system */
  write(lab: string, open: OpenExperiment): Promise<void> {
    return this.#fileOf(lab).write(JSON.stringify(open));
  }

  async remove(lab: string): Promise<void> {
    if (await this.has(lab)) await this.#fileOf(lab).remove();
  }

  /** Whether there is a file, which can also be from an earlier lab with this name. Needs no engine. */
  has(lab: string): Promise<boolean> {
    return access(this.#fileOf(lab).path).then(
      () => true,
      () => false,
    );
  }

  #fileOf(lab: string): StateFile {
    return new StateFile(join(this.folder, `${encodeURIComponent(lab)}.json`));
  }
}

/** What users are told about a lab with such a record. */
export const openWords = (lab: string, isRunning: boolean) =>
  isRunning
    ? { message: `An experiment is running in ${lab}.`, fix: 'Wait until it has ended.' }
    : {
        message: `An experiment in ${lab} was interrupted. Its faults and rows may still be there.`,
        fix: `\`quorate finish ${lab}\``,
      };

/** Why such a lab cannot be used. */
export function busyError(lab: string, isRunning: boolean): LabError {
  const { message, fix } = openWords(lab, isRunning);
  return new LabError('lab/busy', message, { fix });
}

function recordIn(stored: unknown, { nodes }: Found): OpenExperiment | null {
  const read = v.safeParse(record, stored);
  return read.success && nodes.some(({ id }) => read.output.containers.includes(id)) ? read.output : null;
}

function runs({ process: owner }: OpenExperiment): boolean {
  if (owner === null || owner.host !== hostname() || owner.pid === process.pid) return false;
  // After a restart of the machine, the number belongs to another process.
  return owner.at > Date.now() - uptime() * 1000 && isAlive(owner.pid);
}
