import { join } from 'node:path';
import * as v from 'valibot';
import type { RunKind } from '../../../../shared/model/run.ts';
import { createLabRecordFiles, type LabRecords } from '../../../lib/state/lab-records.ts';
import { ConditionWaiter, neverCancelled } from '../condition-waiter.ts';
import { OpenTrials, type TrialRecordFiles } from '../open-trials.ts';

/** How long a run waits for Keep writing to get ready. */
const readyTimeoutMs = 20_000;
const readyTimeoutBeforeDestroyMs = 3000;
const pollIntervalMs = 50;

/** The files through which a run of any process tells Keep writing that it is about to change the lab. */
type Notices = LabRecords<{ readonly kind: RunKind }>;

/**
 * Coordinates Keep writing with the runs of all of a user's processes, through files: a run writes a notice, and Keep
 * writing removes it once it is ready for the change.
 */
export class WritingCoordinator {
  /**
   * The Keep writing sessions that are running or have left rows in a database. They are stored like trials, but
   * separately, so that a trial can begin while those rows remain.
   */
  readonly openSessions: OpenTrials;

  constructor(
    records: TrialRecordFiles,
    private readonly notices: Notices,
  ) {
    this.openSessions = new OpenTrials(records);
  }

  /**
   * Announces a run to Keep writing, if that is on, and waits until it is ready or the wait times out. The caller must
   * hold the lab's lock.
   * @param listLabNodes returns the lab's nodes. A session belongs to this lab if it recorded those nodes
   */
  async announce(lab: string, kind: RunKind, listLabNodes: Parameters<OpenTrials['find']>[1]): Promise<void> {
    const session = await this.openSessions.find(lab, listLabNodes);
    if (session?.isRunning !== true) return;
    await this.notices.write(lab, { kind });
    const nodes = (session.record.containers ?? []).map((id) => ({ id }));
    const isNoticeRemoved = async () => (await this.notices.read(lab)) === undefined;
    const hasSessionEnded = async () =>
      (await this.openSessions.find(lab, async () => ({ nodes })))?.isRunning !== true;
    const isReady = async () => (await isNoticeRemoved()) || (await hasSessionEnded());
    const timeoutMs = kind === 'destroy' ? readyTimeoutBeforeDestroyMs : readyTimeoutMs;
    await new ConditionWaiter(pollIntervalMs).waitAtMost(neverCancelled, timeoutMs, isReady);
  }

  /** Returns the kind of the run that is waiting for Keep writing, or null. */
  async readNotice(lab: string): Promise<string | null> {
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
