import { LabError } from '../../../shared/errors.ts';
import type { DatabaseView } from '../../../shared/model/database.ts';
import { diskWords, type DiskFaults } from '../../../shared/model/disk.ts';
import type { Warning } from '../../../shared/model/warning.ts';
import { advise } from '../../../shared/verdict/remedy.ts';
import { diskFiles, readFaults } from '../../engines/nodes/disk-files.ts';
import { readFile } from '../../engines/nodes/read-file.ts';
import type { ObservedLab, SourceOptions } from './observed-lab.ts';
import type { Observations } from './observer.ts';
import { PolledSource } from './polled-source.ts';

/** Milliseconds. `answer`: the time limit of a question. `again`: until the next one. */
const limits = { answer: 3000, again: 1000 };

/** Reads the faults of each node's disk. @returns a function that adds them to what a product has observed */
export function watchDisks(lab: ObservedLab): (seen: Observations) => Observations {
  const sources = lab.sources((options) => new DiskSource(options));
  return (seen) => {
    const disks = new Map(
      lab.nodes.names.flatMap((node) => {
        const faults = sources.of(node)?.faults ?? null;
        return faults === null ? [] : [[node, faults] as const];
      }),
    );
    return disks.size === 0 ? seen : withDiskFaults(lab.request.name, seen, disks);
  };
}

/** No probe commits, so none notices a disk that would fail the next write. A server on such a disk does not count. */
export function withDiskFaults(lab: string, seen: Observations, disks: ReadonlyMap<string, DiskFaults>): Observations {
  const failing = (node: string) => {
    const { full, errors } = disks.get(node) ?? {};
    return full || errors ? `the disk of ${node} ${errors ? 'fails each sync' : 'is full'}` : null;
  };
  const marked = (database: DatabaseView): DatabaseView => {
    const why = database.replicas.flatMap(({ node, answers, leads }) =>
      answers && leads === true ? (failing(node) ?? []) : [],
    )[0];
    const { clientCheck, ...unchecked } = database;
    return {
      ...(why === undefined ? {} : { outage: { why, partly: true } }),
      ...(why !== undefined && clientCheck?.works === true ? unchecked : database),
      replicas: database.replicas.map((one) => {
        if (one.answers && one.leads === true) return { ...one, status: failing(one.node) ?? one.status };
        const message = one.answers && one.leads !== true && one.kind !== 'none' ? failing(one.node) : null;
        return message === null ? one : { impaired: { cause: 'cannot-write', message }, ...one };
      }),
    };
  };
  const warnings = [...disks].map(([node, faults]): Warning => ({
    code: 'disk/fault',
    message: `The disk of ${node} ${diskWords(faults)}.`,
    ...advise(lab, 'End the fault', { do: 'heal', of: 'disks' }),
    node,
  }));
  return { ...seen, disks, databases: seen.databases.map(marked), warnings: [...warnings, ...seen.warnings] };
}

class DiskSource extends PolledSource {
  #faults: DiskFaults | null = null;

  constructor(private readonly options: SourceOptions) {
    super(options.now);
    void this.poll();
  }

  get faults(): DiskFaults | null {
    return this.open ? this.#faults : null;
  }

  protected async ask(): Promise<void> {
    const { sockets } = this.options;
    try {
      const file = await readFile(sockets, `file:${diskFiles.faults}`, limits.answer * sockets.timeoutFactor);
      this.#faults = readFaults(file?.toString() ?? '');
    } catch (error) {
      // The other sources report a node that does not respond.
      if (!(error instanceof LabError)) throw error;
    }
  }

  protected pause(): number {
    return limits.again;
  }

  protected asked(): void {
    if (this.isNews(this.#faults)) this.options.onChange();
  }
}
