import { LabError } from '../../../shared/errors.ts';
import { listed } from '../../../shared/text/sentences.ts';
import { allEnded } from '../../lib/all-ended.ts';
import { procedureStep } from '../../recipes/commands.ts';
import type { Operator } from '../../steps/step.ts';
import type { Stage } from './stage.ts';

/**
 * Tells whether replacing the copy on a node would cost anything but the clients' rows. It would not if the rest of its data is still as it
 * was when all nodes had it, or is the same as on the node that replaces it.
 */
export class OwnData {
  constructor(private readonly stage: Stage) {}

  /** A digest for each node that can be read. They only count once each node is known to have the data of all others. */
  async read(): Promise<Readonly<Record<string, string>>> {
    let digests = new Map<string, string>();
    const read = async (operator: Operator) => {
      digests = await this.#digests(operator, this.stage.record.clients);
      return '';
    };
    await this.stage.run([procedureStep('own-data', "Take a digest of the lab's own data", read)]);
    return Object.fromEntries(digests);
  }

  /**
   * @param keeper the node whose data replaces theirs, if that is known
   * @returns why data of the user may be lost, in a sentence; null if none is
   */
  async atStake(nodes: readonly string[], keeper: string | null): Promise<string | null> {
    const { digests: before } = this.stage.record;
    let why: string | null = null;
    const compare = async (operator: Operator) => {
      const now = await this.#digests(operator, nodes);
      const differing = nodes.filter((node) => now.has(node) && now.get(node) !== before[node]);
      const kept = keeper === null || differing.length === 0 ? undefined : await this.#digests(operator, [keeper]);
      const changed = differing.filter((node) => now.get(node) !== kept?.get(keeper ?? ''));
      const unknown = nodes.filter((node) => !now.has(node) || (changed.includes(node) && before[node] === undefined));
      if (unknown.length > 0)
        why = `It is unknown whether ${listed(unknown)} got other writes than those of the clients.`;
      else if (changed.length > 0) why = `${listed(changed)} got other writes than those of the clients.`;
      return why ?? 'Only the rows of the clients.';
    };
    await this.stage.run([procedureStep('at-stake', `Check what was written to ${listed(nodes)}`, compare)]);
    return why;
  }

  /** A node that cannot be read has no digest, and so counts as changed. */
  async #digests(operator: Operator, nodes: readonly string[]): Promise<Map<string, string>> {
    const { byHand } = this.stage.lab.canary;
    const digests = new Map<string, string>();
    const read = async (node: string) => {
      try {
        if (byHand !== undefined) digests.set(node, await byHand.digest(operator, node));
      } catch (error) {
        if (!(error instanceof LabError) || error.code === 'cancelled') throw error;
      }
    };
    await allEnded(nodes.map(read));
    return digests;
  }
}
