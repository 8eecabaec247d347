import { join } from 'node:path';
import * as v from 'valibot';
import type { RunKind } from '../../../../shared/model/run.ts';
import { labRecordFiles, type LabRecords } from '../../../lib/state/lab-records.ts';
import { Changes, toTheEnd } from '../changes.ts';
import { OpenTrials, type RecordFiles } from '../open-trials.ts';

/** In ms. A run waits no longer for Keep writing, and a destroy hardly at all. */
const limits = { usual: 20_000, destroy: 3000, look: 50 } as const;

/** Where a run of any process tells Keep writing that it is about to change the lab. */
type Notices = LabRecords<{ readonly kind: RunKind }>;

/**
 * What the processes of a user share about Keep writing. It has records of its own, so that another trial can begin
 * while its rows are left.
 */
export class Turns {
  readonly open: OpenTrials;

  constructor(
    records: RecordFiles,
    private readonly notices: Notices,
  ) {
    this.open = new OpenTrials(records);
  }

  /**
   * Tells Keep writing of a run, if it is on, and waits until it is ready for that. The caller has the lock of the lab.
   */
  async announce(lab: string, kind: RunKind, find: Parameters<OpenTrials['of']>[1]): Promise<void> {
    const open = await this.open.of(lab, find);
    if (open?.runs !== true) return;
    await this.notices.write(lab, { kind });
    const nodes = (open.record.containers ?? []).map((id) => ({ id }));
    const isReady = async () =>
      (await this.notices.read(lab)) === undefined || (await this.open.of(lab, async () => ({ nodes })))?.runs !== true;
    await new Changes(limits.look).within(toTheEnd, limits[kind === 'destroy' ? kind : 'usual'], isReady);
  }

  /** The kind of the run that waits for Keep writing, or null. */
  async announced(lab: string): Promise<string | null> {
    const notice = await this.notices.read(lab);
    return v.is(v.object({ kind: v.string() }), notice) ? notice.kind : null;
  }

  /** Lets that run begin. */
  answer(lab: string): Promise<void> {
    return this.notices.remove(lab);
  }
}

/** With files in the state folder. */
export function turnsIn(state: string): Turns {
  return new Turns(labRecordFiles(join(state, 'writing', 'open')), labRecordFiles(join(state, 'writing', 'notices')));
}
