import { LabError } from '../../../../shared/errors.ts';
import { listed, plural } from '../../../../shared/text/sentences.ts';
import { actionRemedy, quoted } from '../../../../shared/verdict/remedy.ts';
import { hostOf, labelledAddresses } from '../../../engines/nodes/addresses.ts';
import { procedureStep } from '../../../core/recipes/commands.ts';
import type { Change } from '../../../core/recipes/guard/changes.ts';
import type { Copies } from '../../../core/recipes/guard/copies.ts';
import { guard } from '../../../core/recipes/guard/guard.ts';
import { consentTo } from '../../../core/recipes/losses.ts';
import type { NodeActionRequest } from '../../../core/recipes/lab.ts';
import type { Operator, Step } from '../../../core/steps/step.ts';
import { compareCopies, storedOn, type Comparison, type Copy } from '../copies/compare.ts';
import { readRaftLog } from '../copies/raft-log.ts';
import type { Dialect } from '../dialect.ts';
import { databaseOf } from './facts.ts';

/**
 * Refuses a recovery without `force` if it would discard acknowledged writes, or the instances and volumes of the lost
 * members.
 */
export function compareStep(dialect: Dialect, lab: NodeActionRequest, lost: readonly string[]): Step {
  const { node } = lab;
  const consent = consentTo('recover-quorum', lab, lab.settings.containers === false ? { containers: false } : {});
  const database = databaseOf(lab.view);
  if (database === undefined) throw new LabError('source/silent', 'The members of the database are unknown.');
  const others = new Set([...lost, ...lab.found.nodes.map((one) => one.node).filter((one) => one !== node)]);
  const changes = [
    ...[...others].map((source): Change => ({ does: 'replace', database, source, keeper: node })),
    ...lost.map((one): Change => ({ does: 'remove', node: one })),
  ];
  return procedureStep('compare', 'Compare the copies of the database', async (operator) => {
    const found = await compare(operator, dialect, lab);
    const better = typeof found === 'string' ? undefined : found.ahead.find((one) => !lost.includes(one));
    const instead =
      better === undefined
        ? 'To keep everything, bring back enough members for a majority.'
        : `${better} has these writes: ${quoted(lab.request.name, actionRemedy('recover-quorum', better))}.`;
    const gone = await guard(operator, { changes, copies: copiesOf(found, lab), consent, instead });
    return gone ?? `No other node has an acknowledged write that ${node} lacks`;
  });
}

/** The logs only tell together which writes were acknowledged, so they are compared once for all pairs. */
function copiesOf(found: Comparison | string, lab: NodeActionRequest): Copies {
  if (typeof found === 'string') return { lacks: () => Promise.resolve(found) };
  const { ahead, lacks, uncertain, tables } = found;
  return {
    lacks: async (_operator, { source, keeper }) => {
      if (uncertain.includes(source))
        return `The database of ${listed(uncertain)} cannot be read, and can have writes that ${keeper} lacks`;
      if (lacks === null) return null;
      return `${listed(ahead)} ${plural(ahead.length, 'has', 'have')} acknowledged writes that ${keeper} lacks: ${lacks}`;
    },
    stored: async (_operator, node) => {
      const stored = storedOn(tables, ({ name, address }) => (nodeAt(lab, address ?? '') ?? name) === node);
      return stored === null
        ? null
        : { what: `${node} has the only copy of ${stored}`, instead: `Bring ${node} back.` };
    },
  };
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
