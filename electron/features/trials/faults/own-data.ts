import { listed } from '../../../../shared/text/sentences.ts';
import { procedureStep } from '../../../core/recipes/commands.ts';
import { digestIfReadable, hasOnlyTestRows, whyStillAtRisk } from '../../../core/recipes/guard/own-data.ts';
import type { Operator } from '../../../core/steps/step.ts';
import type { Stage } from '../stage.ts';
import type { Trial } from '../trial.ts';
import type { Digest } from '../../../core/recipes/guard/copies.ts';

/**
 * Tells whether replacing the copy on a node would cost anything but the clients' rows. It would not if the rest of its
 * data is what the first leader had passed on to all nodes, or is the same as on the node that replaces it.
 */
export class OwnData {
  constructor(
    private readonly stage: Stage,
    private readonly trial: Trial,
    private readonly digest: Digest,
  ) {}

  /** The digest of the leader, or null. It only counts once each node is known to have the leader's data. */
  async read(): Promise<string | null> {
    const [leader = ''] = this.trial.record.leaders;
    let digest: string | null = null;
    const read = async (operator: Operator) => {
      digest = await digestIfReadable(this.digest, operator, leader);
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
    const canHold = this.trial.lab.canary.byHand?.holdWrites !== undefined;
    const unheld = canHold ? [] : this.trial.leadersIn(await this.stage.look()).filter((one) => nodes.includes(one));
    let why: string | null = null;
    const compare = async (operator: Operator) => {
      const judged = await Promise.all(
        nodes.map((source) => hasOnlyTestRows(this.digest, operator, { source, keeper }, before)),
      );
      const changed = nodes.filter((_, at) => judged[at] === false);
      const unknown = nodes.filter((_, at) => judged[at] === null || (judged[at] === false && before === null));
      if (unknown.length > 0)
        why = `It is unknown whether ${listed(unknown)} got other writes than those of the clients.`;
      else if (changed.length > 0) why = `${listed(changed)} got other writes than those of the clients.`;
      for (const source of unheld) {
        const risk =
          why === null && keeper !== null && (await whyStillAtRisk(this.digest, operator, { source, keeper }));
        if (typeof risk === 'string') why = `${risk}.`;
      }
      return why ?? 'Only the rows of the clients.';
    };
    await this.stage.run([procedureStep('at-stake', `Check what was written to ${listed(nodes)}`, compare)]);
    return why;
  }
}
