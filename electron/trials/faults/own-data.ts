import { listed } from '../../../shared/text/sentences.ts';
import { allEnded } from '../../lib/all-ended.ts';
import { procedureStep } from '../../recipes/commands.ts';
import { digestIfReadable } from '../../recipes/guard/own-data.ts';
import type { Operator } from '../../steps/step.ts';
import type { Stage } from '../stage.ts';
import type { Trial } from '../trial.ts';

/**
 * Tells whether replacing the copy on a node would cost anything but the clients' rows. It would not if the rest of its data is what
 * the first leader had passed on to all nodes, or is the same as on the node that replaces it.
 */
export class OwnData {
  constructor(
    private readonly stage: Stage,
    private readonly trial: Trial,
  ) {}

  /** The digest of the leader, or null. It only counts once each node is known to have the leader's data. */
  async read(): Promise<string | null> {
    const [leader = ''] = this.trial.record.leaders;
    let digest: string | null = null;
    const read = async (operator: Operator) => {
      digest = (await this.#digests(operator, [leader])).get(leader) ?? null;
      return digest === null ? `${leader} cannot be read.` : '';
    };
    await this.stage.run([procedureStep('own-data', "Take a digest of the lab's own data", read)]);
    return digest;
  }

  /**
   * @param keeper the node whose data replaces theirs, if that is known
   * @returns why data of the user may be lost, in a sentence; null if none is
   */
  async atStake(nodes: readonly string[], keeper: string | null): Promise<string | null> {
    const { digest: before } = this.trial.record;
    let why: string | null = null;
    const compare = async (operator: Operator) => {
      const now = await this.#digests(operator, nodes);
      const differing = nodes.filter((node) => now.has(node) && now.get(node) !== before);
      const kept = keeper === null || differing.length === 0 ? undefined : await this.#digests(operator, [keeper]);
      const changed = differing.filter((node) => now.get(node) !== kept?.get(keeper ?? ''));
      const unknown = nodes.filter((node) => !now.has(node) || (changed.includes(node) && before === null));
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
    const digest = this.trial.lab.canary.byHand?.digest;
    const digests = new Map<string, string>();
    const read = async (node: string) => {
      const own = digest === undefined ? null : await digestIfReadable(digest, operator, node);
      if (own !== null) digests.set(node, own);
    };
    await allEnded(nodes.map(read));
    return digests;
  }
}
