import { LabError } from '../../../shared/errors.ts';
import type { ResultLines } from '../../lib/state/result-lines.ts';
import type { ChallengeRecord, SetUp } from './record.ts';
import { isStarting } from './view.ts';

type Playable = ChallengeRecord & { readonly setUp: SetUp };

/** Milliseconds between two looks at whether the process that sets up a challenge still exists. */
const aliveInterval = 2000;

/** Finds, changes and watches the record of a lab's challenge. */
export class ChallengeStore {
  constructor(private readonly records: ResultLines<ChallengeRecord>) {}

  /** Calls back when the challenge of any lab may have changed. @returns a function that stops this */
  onChange(listener: () => void): () => void {
    const { records } = this;
    let again: NodeJS.Timeout | undefined;
    const lookLater = () => {
      clearTimeout(again);
      if (records.list().some(isStarting)) again = setTimeout(look, aliveInterval).unref();
    };
    const look = () => {
      lookLater();
      listener();
    };
    const stop = records.onChange(look);
    lookLater();
    return () => {
      clearTimeout(again);
      stop();
    };
  }

  /** Leaves a later challenge in a lab of the same name alone. */
  update({ lab, process }: ChallengeRecord, change: (known: ChallengeRecord) => ChallengeRecord): Promise<void> {
    return this.records.update(lab, (known) => (known.process.at === process.at ? change(known) : known));
  }

  find(lab: string): ChallengeRecord | undefined {
    return this.records.list().find((one) => one.lab === lab);
  }

  /** @throws LabError 'input/unknown' */
  need(lab: string): ChallengeRecord {
    const record = this.find(lab);
    if (record !== undefined) return record;
    const others = this.records.list().map((one) => one.lab);
    const fix =
      others.length === 0
        ? 'Start one on Home or with `quorate challenge RECIPE`.'
        : `Labs with one: ${others.join(', ')}.`;
    throw new LabError('input/unknown', `There is no challenge in "${lab}".`, { field: 'lab', fix });
  }

  /** @throws LabError 'input/*' | 'lab/busy' */
  needSetUp(lab: string): Playable {
    const record = this.need(lab);
    if (record.setUp === null) throw notReady(record);
    return { ...record, setUp: record.setUp };
  }
}

/** The error for a challenge that cannot be played. */
export const notReady = (record: ChallengeRecord): LabError =>
  isStarting(record)
    ? new LabError('lab/busy', `The challenge in ${record.lab} is still being set up.`, { fix: 'Wait for its report.' })
    : new LabError('input/invalid', `The challenge in ${record.lab} could not be set up.`, {
        field: 'lab',
        fix: `Start it again in its pane or with \`quorate challenge --again ${record.lab}\`.`,
      });
