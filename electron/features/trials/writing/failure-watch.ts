import { measureUnobservedMs } from '../../../../shared/model/gap.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import type { WritingView } from '../../../../shared/model/writing.ts';
import { canWrite } from '../../../../shared/verdict/can-write.ts';
import { assumeCase } from '../../../../shared/verdict/unobserved.ts';
import type { FailingClient } from '../../../core/labs/failing-client.ts';

/** The observers need some seconds to find a fault, and a client needs some to reconnect after one. */
const graceMs = 10_000;

/** Notices that all clients of Keep writing keep failing, although the lab's view has no reason for that. */
export class FailureWatch {
  /** When the view last had a reason. */
  #explainedAt: Millis = 0;
  #failingClient: FailingClient | null = null;

  /** Returns the client that keeps failing, or null. Call it regularly. */
  update(view: LabView, database: string, writing: WritingView, now: Millis): FailingClient | null {
    const writability = canWrite(assumeCase(view, 'best'), /* lostNodes */ []);
    const isExplained = !writability.canWrite && writability.cause !== 'unknown';
    if (isExplained) this.#explainedAt = now;
    const { lastPause: outage, clients } = writing;
    if (outage?.to !== null || clients.some(({ writes }) => writes === 'acknowledged'))
      return (this.#failingClient = null);
    const since = Math.max(outage.from, this.#explainedAt);
    const observedMs = now - since - measureUnobservedMs(outage.gaps ?? [], since, now);
    const client = clients.find(({ writes }) => writes === 'failed');
    // The finding stays until a write succeeds, or the headline would turn green after each gap and each other fault.
    if (client !== undefined && observedMs >= graceMs)
      this.#failingClient ??= { database, node: client.node, server: client.server, error: client.error };
    return this.#failingClient;
  }
}
