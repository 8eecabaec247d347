import { LabError } from '../../../shared/errors.ts';
import type { ResultLines } from '../../lib/state/result-lines.ts';
import type { ChallengeRecord, ChallengeSetUp } from './record.ts';
import { isChallengeStarting } from './view.ts';

type ReadyChallengeRecord = ChallengeRecord & { readonly setUp: ChallengeSetUp };

/** The interval for checking whether the process that sets up a challenge still exists. */
const livenessPollIntervalMs = 2000;

/** Finds, updates and watches the stored record of each lab's challenge. */
export class ChallengeStore {
  constructor(private readonly records: ResultLines<ChallengeRecord>) {}

  /**
   * Calls `listener` when the challenge of any lab may have changed. While a challenge is being set up, it also polls,
   * because no file changes if the process that sets it up dies.
   * @returns a function that unsubscribes
   */
  onChange(listener: () => void): () => void {
    const { records } = this;
    let pollTimer: NodeJS.Timeout | undefined;
    const schedulePoll = () => {
      clearTimeout(pollTimer);
      if (records.list().some(isChallengeStarting))
        pollTimer = setTimeout(notifyAndReschedule, livenessPollIntervalMs).unref();
    };
    const notifyAndReschedule = () => {
      schedulePoll();
      listener();
    };
    const unsubscribe = records.onChange(notifyAndReschedule);
    schedulePoll();
    return () => {
      clearTimeout(pollTimer);
      unsubscribe();
    };
  }

  /** Updates a challenge's record, unless it was replaced by a later challenge in a lab of the same name. */
  update({ lab, process }: ChallengeRecord, change: (stored: ChallengeRecord) => ChallengeRecord): Promise<void> {
    // The timestamp of the process that set a challenge up identifies that challenge.
    const isSameChallenge = (stored: ChallengeRecord) => stored.process.at === process.at;
    return this.records.update(lab, (stored) => (isSameChallenge(stored) ? change(stored) : stored));
  }

  find(lab: string): ChallengeRecord | undefined {
    return this.records.list().find((one) => one.lab === lab);
  }

  /** Returns the record of a lab's challenge. @throws LabError 'input/unknown' */
  require(lab: string): ChallengeRecord {
    const record = this.find(lab);
    if (record !== undefined) return record;
    const labsWithChallenge = this.records.list().map((one) => one.lab);
    const fix =
      labsWithChallenge.length === 0
        ? 'Start one on Home or with `quorate challenge RECIPE`.'
        : `Labs with one: ${labsWithChallenge.join(', ')}.`;
    throw new LabError('input/unknown', `There is no challenge in "${lab}".`, { field: 'lab', fix });
  }

  /** Returns the record of a challenge whose set-up is complete. @throws LabError 'input/*' | 'lab/busy' */
  requireSetUp(lab: string): ReadyChallengeRecord {
    const record = this.require(lab);
    if (record.setUp === null) throw createChallengeNotReadyError(record);
    return { ...record, setUp: record.setUp };
  }
}

/** Creates the error for a challenge that is still being set up, or whose set-up has failed. */
export const createChallengeNotReadyError = (record: ChallengeRecord): LabError =>
  isChallengeStarting(record)
    ? new LabError('lab/busy', `The challenge in ${record.lab} is still being set up.`, { fix: 'Wait for its report.' })
    : new LabError('input/invalid', `The challenge in ${record.lab} could not be set up.`, {
        field: 'lab',
        ...(record.error !== null && { detail: record.error }),
        fix: `Start it again in its pane or with \`quorate challenge --again ${record.lab}\`.`,
      });
