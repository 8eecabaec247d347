import type { LabView } from '../model/lab.ts';
import type { Millis } from '../model/observed.ts';
import type { Warning } from '../model/warning.ts';
import type { WritingView } from '../model/writing.ts';
import { explainUnhealthy } from '../verdict/health.ts';
import { hasActiveRun } from './incident-tracker.ts';

/** The observers need some seconds to find a fault, and a client needs some to reconnect after one. */
const graceMs = 10_000;

/** Notices that Keep writing fails although the lab seems healthy, e.g. because its table is locked. */
export class FailingClient {
  #healthySince: Millis | null = null;

  /** Returns a warning with the client's error, or none. @param getNow only called while that client fails */
  listWarnings(view: LabView, writing: WritingView | null, getNow: () => Millis): readonly Warning[] {
    const isCalm = view.recovering === undefined && !hasActiveRun(view) && explainUnhealthy(view) === null;
    this.#healthySince = isCalm ? (this.#healthySince ?? view.at) : null;
    const outage = writing?.state === 'writing' ? writing.lastPause : null;
    const client = writing?.clients.find(({ writes }) => writes === 'failed');
    if (this.#healthySince === null || outage?.to !== null || client === undefined) return [];
    if (getNow() - Math.max(outage.from, this.#healthySince) < graceMs) return [];
    return [
      {
        code: 'client/refused',
        message: `The writes of Keep writing on ${client.node} fail, although Quorate's checks find no fault.`,
        fix: 'The cause is not known. It may only concern the data that this client writes to.',
        isCauseUnknown: true,
        ...(client.server !== null && { node: client.server }),
        ...(client.error !== null && { quote: { node: client.node, text: client.error } }),
      },
    ];
  }
}
