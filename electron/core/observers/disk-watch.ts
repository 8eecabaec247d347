import type { DatabaseView } from '../../../shared/model/database.ts';
import type { Replica } from '../../../shared/model/replica.ts';
import { describeDiskFaults, type DiskFaults } from '../../../shared/model/disk.ts';
import type { Warning } from '../../../shared/model/warning.ts';
import { advise } from '../../../shared/verdict/remedy.ts';
import { diskFaultFiles, parseDiskFaults } from '../../engines/nodes/disk-files.ts';
import { readNodeFile } from '../../engines/nodes/read-file.ts';
import { tryRead } from '../../lib/try-read.ts';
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
 * Adds injected disk faults to the observations. A recipe's probes never commit a write, so they cannot notice them.
 * Each disk with a fault gets a warning. A failing disk, which is full or fails to sync, also marks the databases on
 * it.
 * @param disks the faults by node
 */
export function withDiskFaults(
  labName: string,
  observations: Observations,
  disks: ReadonlyMap<string, DiskFaults>,
): Observations {
  const warnings = [...disks].map(([node, faults]): Warning => ({
    code: 'disk/fault',
    message: `The disk of ${node} ${describeDiskFaults(faults)}.`,
    ...advise(labName, 'Heal disks', { do: 'heal', of: 'disks' }),
    node,
  }));
  return {
    ...observations,
    disks,
    databases: observations.databases.map((database) => markDatabase(database, disks)),
    warnings: [...warnings, ...observations.warnings],
  };
}

/** Marks the replicas on failing disks. If the leader is among them, the database also has a partial outage. */
function markDatabase(database: DatabaseView, disks: ReadonlyMap<string, DiskFaults>): DatabaseView {
  const replicas = database.replicas.map((replica) => markReplica(replica, disks));
  const leaderDiskProblem = database.replicas
    .filter(isRespondingLeader)
    .map(({ node }) => describeFailingDisk(node, disks))
    .find((problem) => problem !== null);
  if (leaderDiskProblem === undefined) return { ...database, replicas };
  // The client check is a test write that is never committed. Its success would contradict the outage, so drop it.
  const { clientCheck, ...withoutClientCheck } = database;
  const observedDatabase = clientCheck?.works === true ? withoutClientCheck : database;
  // The added outage comes first, so that one which the recipe has observed replaces it.
  return { outage: { why: leaderDiskProblem, partly: true }, ...observedDatabase, replicas };
}

/**
 * Marks a responding replica on a failing disk: a leader shows the problem as its status, and any other is impaired.
 */
function markReplica(replica: Replica, disks: ReadonlyMap<string, DiskFaults>): Replica {
  const diskProblem = describeFailingDisk(replica.node, disks);
  if (isRespondingLeader(replica)) return { ...replica, status: diskProblem ?? replica.status };
  const nodeHasNoReplica = replica.kind === 'none';
  if (diskProblem === null || !replica.answers || nodeHasNoReplica) return replica;
  // As with the outage, an observed impairment replaces the added one.
  return { impaired: { cause: 'cannot-write', message: diskProblem }, ...replica };
}

const isRespondingLeader = ({ answers, leads }: Replica): boolean => answers && leads === true;

/** Says why a node's disk cannot store writes, or returns null if it can. */
function describeFailingDisk(node: string, disks: ReadonlyMap<string, DiskFaults>): string | null {
  const { full: isFull, errors: failsToSync } = disks.get(node) ?? {};
  if (failsToSync) return `the disk of ${node} fails each sync`;
  return isFull ? `the disk of ${node} is full` : null;
}

/** Polls the file in which a node lists the faults of its disk. */
class DiskSource extends PolledSource {
  #faults: DiskFaults | null = null;

  constructor(private readonly options: SourceOptions) {
    super(options.now, options.sockets.pace);
    void this.poll();
  }

  get faults(): DiskFaults | null {
    return this.isActive ? this.#faults : null;
  }

  protected async pollOnce(): Promise<void> {
    const { sockets } = this.options;
    const timeoutMs = readTimeoutMs * sockets.timeoutFactor;
    const file = await tryRead(readNodeFile(sockets, `file:${diskFaultFiles.faults}`, timeoutMs));
    // The other sources report a node that does not respond.
    if (file !== undefined) this.#faults = parseDiskFaults(file?.toString() ?? '');
  }

  protected getPollIntervalMs(): number {
    return pollIntervalMs;
  }

  protected afterPoll(): void {
    if (this.hasResultChanged(this.#faults)) this.options.onChange();
  }
}
