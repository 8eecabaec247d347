import { expect } from 'vitest';
import { writersWithout } from '../../electron/trials/proof/choose-nodes.ts';
import type { Writer } from '../../electron/trials/clients/writer.ts';
import { firstWrite, lostUntil, openWriter, type Writing } from '../../electron/trials/proof/first-write.ts';
import { proofLimit, type TrialResult } from '../../shared/model/proof.ts';
import type { OpenLab } from '../engine/recipe-suite-lab.ts';
import { writable } from './changed-lab.ts';
import { withClients, withKill } from './writing.ts';

const progress = { signal: new AbortController().signal, note: () => undefined };
const longLimit = proofLimit.usual * 1000;

/** What clients get from a broken lab, found out with the code of `quorate prove`. The rows and the dead nodes stay. */
export class FaultChecks {
  constructor(private readonly open: OpenLab) {}

  /** Whether a client on one of these nodes can write. @param limit in ms for each */
  async canWrite(nodes: readonly string[], limit: number): Promise<boolean> {
    for (const node of nodes)
      if ((await this.#with(node, (writing, writer) => firstWrite(writing, writer, progress, limit))) === null)
        return true;
    return false;
  }

  /**
   * Whether several new clients can all write. They connect at once: a load balancer takes its servers in turn, and with other connections
   * in between, clients in a row can all reach the same one.
   */
  async canAllWrite(node: string, limit: number): Promise<boolean> {
    return withClients(this.open, await writable(this.open), async (writing) => {
      const writers = Array.from({ length: 4 }, () => openWriter(writing, node));
      const failures = await Promise.all(writers.map((writer) => firstWrite(writing, writer, progress, limit)));
      return failures.every((why) => why === null);
    });
  }

  /**
   * Kills a node while a client writes.
   * @param repair what an operator does afterwards. Then writes must work, and the first one must still be there
   */
  async kill(node: string, repair?: () => Promise<void>): Promise<TrialResult> {
    return withKill(this.open, await writable(this.open), node, async (kill, strike, writing) => {
      expect(await kill.prepare(progress), `a write before the kill of ${node}: ${kill.result?.why}`).toBe(true);
      await strike();
      const result = await kill.watch(progress, proofLimit.usual);
      if (repair === undefined) return result;
      await repair();
      expect(await lostAfterwards(writing, kill.writer ?? expect.fail('no client')), 'lost writes').toBe(0);
      return result;
    });
  }

  /** Writes to one of two active copies, and kills its node. @returns how many writes the other one lacks */
  async lostInSplit(kill: (node: string) => Promise<void>): Promise<number | null> {
    const { view, canary } = await writable(this.open);
    const [from = ''] = writersWithout(view, canary.database, []);
    return this.#with(from, async (writing, writer) => {
      expect(await firstWrite(writing, writer, progress, longLimit)).toBeNull();
      writer.stop();
      await kill([...writer.marked][0]?.node ?? expect.fail('the active copy is not known'));
      return lostAfterwards(writing, writer);
    });
  }

  async #with<T>(node: string, use: (writing: Writing, writer: Writer) => Promise<T>): Promise<T> {
    return withClients(this.open, await writable(this.open), (writing) => use(writing, openWriter(writing, node)));
  }
}

/** Writes again, and looks for the first write. @returns 1 if it is gone */
async function lostAfterwards(writing: Writing, writer: Writer): Promise<number | null> {
  const first = writer.history.acknowledged()[0]?.endedAt ?? expect.fail('nothing was written');
  expect(await firstWrite(writing, writer, progress, longLimit)).toBeNull();
  const read = await lostUntil(writing, writer, first, progress);
  return 'lost' in read ? read.lost : null;
}
