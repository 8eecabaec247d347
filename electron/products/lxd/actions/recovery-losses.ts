import { LabError } from '../../../../shared/errors.ts';
import { listed, plural } from '../../../../shared/text/sentences.ts';
import { actionRemedy, quoted } from '../../../../shared/verdict/remedy.ts';
import { hostOf, labelledAddresses } from '../../../nodes/addresses.ts';
import { procedureStep } from '../../../recipes/commands.ts';
import { acceptLosses, consentTo } from '../../../recipes/losses.ts';
import type { NodeActionRequest } from '../../../recipes/recipe.ts';
import type { Operator, Step } from '../../../steps/step.ts';
import { compareCopies, storedOn, type Comparison, type Copy } from '../copies/compare.ts';
import { readRaftLog } from '../copies/raft-log.ts';
import type { Dialect } from '../dialect.ts';
import { databaseOf } from './facts.ts';

/** Refuses a recovery without `force` if it would discard acknowledged writes, or the instances and volumes of the lost members. */
export function compareStep(dialect: Dialect, lab: NodeActionRequest, lost: readonly string[]): Step {
  const { node } = lab;
  const consent = consentTo('recover-quorum', lab, lab.settings.containers === false ? { containers: false } : {});
  return procedureStep('compare', 'Compare the copies of the database', async (operator) => {
    const found = await compare(operator, dialect, lab);
    const losses = typeof found === 'string' ? [found] : lossesOf(found, lab, lost);
    const better = typeof found === 'string' ? undefined : found.ahead.find((one) => !lost.includes(one));
    const instead =
      better === undefined
        ? 'To keep everything, bring back enough members for a majority.'
        : `${better} has these writes: ${quoted(lab.request.name, actionRemedy('recover-quorum', better))}.`;
    return acceptLosses(losses, consent, instead) ?? `No other node has an acknowledged write that ${node} lacks`;
  });
}

function lossesOf({ ahead, lacks, uncertain, tables }: Comparison, lab: NodeActionRequest, lost: readonly string[]) {
  const { node } = lab;
  return [
    lacks === null
      ? null
      : `${listed(ahead)} ${plural(ahead.length, 'has', 'have')} acknowledged writes that ${node} lacks: ${lacks}`,
    uncertain.length === 0
      ? null
      : `The database of ${listed(uncertain)} cannot be read, and can have writes that ${node} lacks`,
    ...lost.map((one) => {
      const stored = storedOn(tables, ({ name, address }) => (nodeAt(lab, address ?? '') ?? name) === one);
      return stored === null ? null : `${one} has the only copy of ${stored}`;
    }),
  ];
}

/** @returns a sentence if the copies cannot be compared: that proves nothing, and must not defeat `force` */
async function compare(operator: Operator, { folder }: Dialect, lab: NodeActionRequest): Promise<Comparison | string> {
  const copies: Copy[] = [];
  const unreadable: string[] = [];
  for (const { node } of lab.found.nodes) {
    try {
      const log = readRaftLog((await operator.folder(node, `${folder}/database/global`)) ?? new Map());
      // An empty folder may have been erased, so it says nothing about what its server had.
      if (log.last > 0) copies.push({ node, log });
    } catch (error) {
      if (!(error instanceof LabError || error instanceof RangeError)) throw error;
      unreadable.push(node);
    }
  }
  const survivor = copies.find(({ node }) => node === lab.node);
  const unknown = `It is not known which writes ${lab.node} lacks`;
  if (survivor === undefined) return `${unknown}, because its database cannot be read`;
  try {
    const others = copies.filter((one) => one !== survivor);
    return compareCopies({ survivor, others, unreadable, nodeAt: (address) => nodeAt(lab, address) });
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    return `${unknown}, because a copy is damaged (${error.message})`;
  }
}

function nodeAt({ view, found }: NodeActionRequest, address: string): string | null {
  const reported = databaseOf(view)?.replicas.find((one) => one.address === address);
  return (
    (reported ?? found.nodes.find((one) => [...labelledAddresses(one).values()].includes(hostOf(address))))?.node ??
    null
  );
}
