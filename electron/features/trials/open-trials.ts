import { join } from 'node:path';
import * as v from 'valibot';
import { LabError } from '../../../shared/errors.ts';
import type { Found } from '../../engines/found.ts';
import { isRunning, thisProcess } from '../../lib/is-alive.ts';
import { newSeries } from '../../core/recipes/series.ts';
import { labRecordFiles, type LabRecords } from '../../lib/state/lab-records.ts';

const names = v.pipe(v.array(v.string()), v.readonly());
const optional = v.exactOptional(v.number());

const link = v.object({
  network: v.string(),
  from: v.string(),
  to: v.string(),
  delayMs: v.number(),
  loss: v.number(),
  jitterMs: optional,
  rateKbit: optional,
  port: optional,
  until: optional,
});

const record = v.object({
  /** Released versions only had records of experiments. */
  kind: v.optional(v.picklist(['drill', 'experiment', 'proof', 'recipe-test', 'writing']), 'experiment'),
  /** Of an experiment that upgrades all nodes. */
  isUpgrade: v.exactOptional(v.boolean()),
  /** It is in each row of its clients. */
  id: v.string(),
  /** The process that runs it, and since when. Null if that has given up. */
  process: v.nullable(v.object({ host: v.string(), pid: v.number(), at: v.number() })),
  /**
   * The ids of the lab's containers, since a lab that was deployed again or restored has others. Null if no other lab
   * ever has its name.
   */
  containers: v.nullable(names),
  /** The nodes with a client. */
  clients: names,
  /** Whether its faults may have begun. Before that, it has only written rows. */
  hasBegun: v.boolean(),
  /** The faults of links from before the trial. Null if it changes no link. */
  links: v.nullable(v.pipe(v.array(link), v.readonly())),
  /** The nodes that it may have stopped, paused or disconnected, or whose server it may have killed. */
  broken: names,
  /** The nodes whose disks it may have given a fault that lasts. */
  disks: v.exactOptional(names),
  /** The nodes whose data it may have erased. */
  wiped: v.exactOptional(names),
  /** The leader at its beginning, if there is one, then each node that it may have promoted. */
  leaders: names,
  /**
   * A digest of the data that all nodes had at the beginning, apart from the clients' rows. Null if that is not known.
   */
  digest: v.nullable(v.string()),
});

/** What is needed to put a lab back after a trial. Each change is noted before it is made. */
export type TrialRecord = v.InferOutput<typeof record>;

/** A trial that has not put its lab back. */
export interface OpenTrial {
  readonly record: TrialRecord;
  /** False if it was interrupted. */
  readonly runs: boolean;
}

/**
 * The record of a trial that this process is about to begin.
 * @param found null for a lab of its own, which does not exist yet
 */
export const newRecord = (
  kind: TrialRecord['kind'],
  found: Pick<Found, 'nodes'> | null,
  { clients = [], leaders = [] }: Partial<Pick<TrialRecord, 'clients' | 'leaders'>> = {},
): TrialRecord => ({
  kind,
  id: newSeries(),
  process: thisProcess(),
  containers: found?.nodes.map(({ id }) => id) ?? null,
  clients,
  hasBegun: false,
  links: null,
  broken: [],
  leaders,
  digest: null,
});

/** Where the records are: one for each lab. */
export type RecordFiles = LabRecords<TrialRecord>;

/**
 * The records of trials that have not put their labs back. The lock of a lab keeps two processes from writing one at
 * the same time.
 */
export class OpenTrials {
  constructor(private readonly files: RecordFiles) {}

  /** The trial of a lab that runs or was interrupted, or null. @param find is only called if there is a record */
  async of(
    lab: string,
    find: () => Promise<{ readonly nodes: readonly { readonly id: string }[] }>,
  ): Promise<OpenTrial | null> {
    const read = v.safeParse(record, await this.files.read(lab));
    if (!read.success) return null;
    const { containers, process: owner } = read.output;
    if (containers !== null && !(await find()).nodes.some(({ id }) => containers.includes(id))) return null;
    return { record: read.output, runs: owner !== null && isRunning(owner) };
  }

  /** Whether there is a record with this name, which can be that of an earlier lab. Asks no engine. */
  async has(lab: string): Promise<boolean> {
    return (await this.files.read(lab)) !== undefined;
  }

  /** @throws LabError 'lab/busy' if another trial is in the way */
  async refuseOthers(lab: string, found: Pick<Found, 'nodes'>, id?: string): Promise<void> {
    const other = await this.of(lab, () => Promise.resolve(found));
    if (other !== null && other.record.id !== id && (other.runs || !givesWay(other))) throw busyError(lab, other);
  }

  /**
   * Stores the record of a trial that begins, or that this process takes over.
   * @throws LabError 'lab/busy'; Error of the file system
   */
  async begin(lab: string, found: Pick<Found, 'nodes'>, open: TrialRecord): Promise<void> {
    await this.refuseOthers(lab, found, open.id);
    await this.write(lab, open);
  }

  /** @throws Error of the file system */
  write(lab: string, open: TrialRecord): Promise<void> {
    return this.files.write(lab, open);
  }

  /** Removes the record of a lab. @param id only if it is that of this trial */
  async forget(lab: string, id?: string): Promise<void> {
    const stored = await this.files.read(lab);
    if (id === undefined ? stored !== undefined : v.is(v.object({ id: v.literal(id) }), stored))
      await this.files.remove(lab);
  }
}

/**
 * Drills and proofs break one node, which users also bring back by hand. So an interrupted one does not stand in the
 * way of the next change. The snapshot of a proof does, until it is removed. Keep writing breaks nothing.
 */
export const givesWay = ({ record: { kind }, runs }: OpenTrial): boolean =>
  (kind === 'drill' || kind === 'proof' || kind === 'writing') && !runs;

/** The records as files in the state folder. Released versions had theirs in `experiments/open/`. */
export function recordFiles(state: string): RecordFiles {
  const current = labRecordFiles<TrialRecord>(join(state, 'trials', 'open'));
  const legacy = labRecordFiles<never>(join(state, 'experiments', 'open'));
  return {
    read: async (lab) => (await current.read(lab)) ?? legacy.read(lab),
    write: async (lab, open) => {
      await current.write(lab, open);
      await legacy.remove(lab);
    },
    remove: async (lab) => {
      await legacy.remove(lab);
      await current.remove(lab);
    },
  };
}

const titles: Readonly<Record<TrialRecord['kind'], string>> = {
  drill: 'A drill',
  experiment: 'An experiment',
  proof: 'A proof',
  'recipe-test': 'A recipe test',
  writing: 'Keep writing of another Quorate process',
};

/** What users are told about a lab with such a trial. */
export function openWords(
  lab: string,
  { record: { kind, isUpgrade }, runs }: OpenTrial,
): { message: string; fix: string } {
  const title = isUpgrade === true ? 'An upgrade' : titles[kind];
  if (runs) return { message: `${title} is running in ${lab}.`, fix: 'Wait until it has ended.' };
  if (isUpgrade === true)
    return {
      message: `${title} in ${lab} was interrupted. Some nodes may still have the older version.`,
      fix: `\`quorate finish ${lab}\`, then \`quorate do ${lab} upgrade\``,
    };
  const left = kind === 'recipe-test' ? 'It did not remove this lab.' : 'Its faults and rows may still be there.';
  return { message: `${title} in ${lab} was interrupted. ${left}`, fix: `\`quorate finish ${lab}\`` };
}

/** Why such a lab cannot be used. */
export function busyError(lab: string, open: OpenTrial): LabError {
  const { message, fix } = openWords(lab, open);
  return new LabError('lab/busy', message, { fix });
}
