import { LabError } from '../../../shared/errors.ts';
import type { DatabaseView } from '../../../shared/model/database.ts';
import { describeDiskFaults, type DiskFaults } from '../../../shared/model/disk.ts';
import type { Warning } from '../../../shared/model/warning.ts';
import { advise } from '../../../shared/verdict/remedy.ts';
import { diskFaultFiles, parseDiskFaults } from '../../engines/nodes/disk-files.ts';
import { readNodeFile } from '../../engines/nodes/read-file.ts';
import type { ObservedLab, SourceOptions } from './observed-lab.ts';
import type { Observations } from './observer.ts';
import { PolledSource } from './polled-source.ts';

const readTimeoutMs = 3000;
const pollIntervalMs = 1000;

/**
 * Polls the faults that have been injected into each node's disk.
 * @returns a function that adds them to a recipe's observations
 */
export function watchDisks(lab: ObservedLab): (observations: Observations) => Observations {
  const sources = lab.openSources((options) => new DiskSource(options));
  return (observations) => {
    const disks = new Map(
      lab.nodes.names.flatMap((node) => {
        const faults = sources.get(node)?.faults ?? null;
        return faults === null ? [] : [[node, faults] as const];
      }),
    );
    return disks.size === 0 ? observations : withDiskFaults(lab.request.name, observations, disks);
  };
}

/**
 * Adds injected disk faults to the observations, because probes never commit a write, and so cannot notice them. Each
 * disk with a fault gets a warning. If the disk is full or fails to sync, its database is marked too:
 * - a leader on that disk causes a partial outage;
 * - any other server on that disk is impaired.
 * @param disks the faults by node
 */
export function withDiskFaults(
  labName: string,
  observations: Observations,
  disks: ReadonlyMap<string, DiskFaults>,
): Observations {
  const describeFailingDisk = (node: string) => {
    const { full: isFull, errors: failsToSync } = disks.get(node) ?? {};
    return isFull || failsToSync ? `the disk of ${node} ${failsToSync ? 'fails each sync' : 'is full'}` : null;
  };
  const applyDiskFaults = (database: DatabaseView): DatabaseView => {
    const [leaderDiskProblem] = database.replicas.flatMap(({ node, answers, leads }) =>
      answers && leads === true ? (describeFailingDisk(node) ?? []) : [],
    );
    const { clientCheck, ...withoutClientCheck } = database;
    const isClientCheckMisleading = leaderDiskProblem !== undefined && clientCheck?.works === true;
    // The spread of the observed values comes last, so that an observed outage or impairment wins over the added one.
    return {
      ...(leaderDiskProblem === undefined ? {} : { outage: { why: leaderDiskProblem, partly: true } }),
      ...(isClientCheckMisleading ? withoutClientCheck : database),
      replicas: database.replicas.map((replica) => {
        const { node, answers, leads, kind } = replica;
        if (answers && leads === true) return { ...replica, status: describeFailingDisk(node) ?? replica.status };
        const isRespondingFollower = answers && leads !== true && kind !== 'none';
        const message = isRespondingFollower ? describeFailingDisk(node) : null;
        return message === null ? replica : { impaired: { cause: 'cannot-write', message }, ...replica };
      }),
    };
  };
  const warnings = [...disks].map(([node, faults]): Warning => ({
    code: 'disk/fault',
    message: `The disk of ${node} ${describeDiskFaults(faults)}.`,
    ...advise(labName, 'End the fault', { do: 'heal', of: 'disks' }),
    node,
  }));
  return {
    ...observations,
    disks,
    databases: observations.databases.map(applyDiskFaults),
    warnings: [...warnings, ...observations.warnings],
  };
}

/** Polls the file in which a node lists the faults of its disk. */
class DiskSource extends PolledSource {
  #faults: DiskFaults | null = null;

  constructor(private readonly options: SourceOptions) {
    super(options.now);
    void this.poll();
  }

  get faults(): DiskFaults | null {
    return this.isActive ? this.#faults : null;
  }

  protected async pollOnce(): Promise<void> {
    const { sockets } = this.options;
    try {
      const file = await readNodeFile(sockets, `file:${diskFaultFiles.faults}`, readTimeoutMs * sockets.timeoutFactor);
      this.#faults = parseDiskFaults(file?.toString() ?? '');
    } catch (error) {
      // The other sources report a node that does not respond.
      if (!(error instanceof LabError)) throw error;
    }
  }

  protected getPollIntervalMs(): number {
    return pollIntervalMs;
  }

  protected afterPoll(): void {
    if (this.hasResultChanged(this.#faults)) this.options.onChange();
  }
}
