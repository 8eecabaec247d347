import { expect } from 'vitest';
import { writersWithout } from '../../electron/trials/proof/choose-nodes.ts';
import { Trial } from '../../electron/trials/proof/trial.ts';
import { Writer } from '../../electron/trials/proof/writer.ts';
import { proofLimit, type TrialResult } from '../../shared/model/proof.ts';
import type { OpenLab } from '../engine/recipe-suite-lab.ts';
import { writable } from './changed-lab.ts';

const progress = { signal: new AbortController().signal, note: () => undefined };
const patiently = { ...progress, limit: proofLimit.usual * 1000 };

/** What clients get from a broken lab, found out with the code of `quorate prove`. The rows and the dead nodes stay. */
export class FaultChecks {
  constructor(private readonly open: OpenLab) {}

  /** Whether a client on one of these nodes can write. @param limit in ms for each */
  async canWrite(nodes: readonly string[], limit: number): Promise<boolean> {
    for (const node of nodes) if (await this.#with(node, (writer) => writer.start({ ...progress, limit }))) return true;
    return false;
  }

  /** Whether three new clients in a row can write. A load balancer can send each to another server. */
  async canAllWrite(node: string, limit: number): Promise<boolean> {
    for (let client = 0; client < 3; client++) if (!(await this.canWrite([node], limit))) return false;
    return true;
  }

  /**
   * Kills a node while a client writes.
   * @param repair what an operator does afterwards. Then writes must work, and the first one must still be there
   */
  async kill(node: string, repair?: () => Promise<void>): Promise<TrialResult> {
    const trial = new Trial(this.open, await writable(this.open), node);
    try {
      expect(await trial.prepare(progress), `a write before the kill of ${node}: ${trial.result?.why}`).toBe(true);
      await trial.kill();
      const result = await trial.watch(progress, proofLimit.usual);
      if (repair === undefined) return result;
      await repair();
      expect(await lostAfterwards(trial.writer ?? expect.fail('no client')), 'lost writes').toBe(0);
      return result;
    } finally {
      trial.close();
    }
  }

  /** Writes to one of two active copies, and kills its node. @returns how many writes the other one lacks */
  async lostInSplit(kill: (node: string) => Promise<void>): Promise<number | null> {
    const { view, canary } = await writable(this.open);
    const [from = ''] = writersWithout(view, canary.database, []);
    return this.#with(from, async (writer) => {
      expect(await writer.start(patiently), writer.why).toBe(true);
      writer.stop();
      await kill(writer.servers[0]?.node ?? expect.fail('the active copy is not known'));
      return lostAfterwards(writer);
    });
  }

  async #with<T>(node: string, use: (writer: Writer) => Promise<T>): Promise<T> {
    const writer = new Writer(this.open.engine, await writable(this.open), node);
    try {
      return await use(writer);
    } finally {
      writer.close();
    }
  }
}

/** Writes again, and looks for the first write. @returns 1 if it is gone */
async function lostAfterwards(writer: Writer): Promise<number | null> {
  const first = writer.attempts.find(({ ok }) => ok === true)?.endedAt ?? expect.fail('nothing was written');
  expect(await writer.start(patiently), writer.why).toBe(true);
  return writer.lost(first, patiently);
}
