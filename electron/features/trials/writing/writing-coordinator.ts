import { join } from 'node:path';
import * as v from 'valibot';
import type { RunKind } from '../../../../shared/model/run.ts';
import { createLabRecordFiles, type LabRecords } from '../../../lib/state/lab-records.ts';
import { ConditionWaiter, neverCancelled } from '../condition-waiter.ts';
import { OpenTrials, type TrialRecordFiles } from '../open-trials.ts';

/**
 * `usual`: the longest that a run waits for Keep writing to get ready. `destroy`: the same for a destroy.
 * `pollInterval`: how often the run checks meanwhile.
 */
const durationsMs = { usual: 20_000, destroy: 3000, pollInterval: 50 } as const;

/** The files through which a run of any process tells Keep writing that it is about to change the lab. */
type Notices = LabRecords<{ readonly kind: RunKind }>;

/**
 * Coordinates Keep writing with the runs of all of a user's processes, through files: a run announces itself, and Keep
 * writing acknowledges once it is ready. Keep writing has its own trial records, so that another trial can begin while
 * its rows remain.
 */
export class WritingCoordinator {
  /** The records of Keep writing sessions that are running or have left rows. */
  readonly open: OpenTrials;

  constructor(
    records: TrialRecordFiles,
    private readonly notices: Notices,
  ) {
    this.open = new OpenTrials(records);
  }

  /**
   * Announces a run to Keep writing, if that is on, and waits until it is ready or the wait times out. The caller must
   * hold the lab's lock.
   * @param find returns the lab's nodes, by which a session's record is matched to this lab
   */
  async announce(lab: string, kind: RunKind, find: Parameters<OpenTrials['find']>[1]): Promise<void> {
    const writingTrial = await this.open.find(lab, find);
    if (writingTrial?.isRunning !== true) return;
    await this.notices.write(lab, { kind });
    const nodes = (writingTrial.record.containers ?? []).map((id) => ({ id }));
    // Keep writing is ready once it has removed the notice, or has ended.
    const isReady = async () =>
      (await this.notices.read(lab)) === undefined ||
      (await this.open.find(lab, async () => ({ nodes })))?.isRunning !== true;
    await new ConditionWaiter(durationsMs.pollInterval).waitAtMost(
      neverCancelled,
      durationsMs[kind === 'destroy' ? kind : 'usual'],
      isReady,
    );
  }

  /** Returns the kind of the run that is waiting for Keep writing, or null. */
  async readAnnouncement(lab: string): Promise<string | null> {
    const notice = await this.notices.read(lab);
    return v.is(v.object({ kind: v.string() }), notice) ? notice.kind : null;
  }

  /** Lets the waiting run begin, by removing its notice. */
  acknowledge(lab: string): Promise<void> {
    return this.notices.remove(lab);
  }
}

/** Creates a coordinator whose files are in the state folder. */
export function createWritingCoordinator(stateFolder: string): WritingCoordinator {
  return new WritingCoordinator(
    createLabRecordFiles(join(stateFolder, 'writing', 'open')),
    createLabRecordFiles(join(stateFolder, 'writing', 'notices')),
  );
}
