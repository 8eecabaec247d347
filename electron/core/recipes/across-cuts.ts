import { LabError } from '../../../shared/errors.ts';
import { hasVotes, isCutFrom, type DatabaseView } from '../../../shared/model/database.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { someNodes } from '../../../shared/text/link-summary.ts';
import { plural } from '../../../shared/text/sentences.ts';
import { isCutOffAlone } from '../../../shared/verdict/promotion-forecast.ts';
import { tallyOf } from '../../../shared/verdict/quorum.ts';
import { quoted } from '../../../shared/verdict/remedy.ts';
import type { Step } from '../steps/step.ts';
import { procedureStep } from './commands.ts';
import { replicaOn } from './promote-by-hand.ts';

export { beyondCut } from '../../../shared/verdict/beyond-cut.ts';

// The engine runs commands in every node, whatever the links are. An operator could not, so actions do not either
// (docs/headline.md).

/**
 * The refusal of a change that a cut link prevents.
 * @param message without a full stop
 * @param otherwise a sentence with another way
 */
export const cutError = (lab: string, message: string, otherwise = ''): LabError =>
  new LabError('input/invalid', `${message}. Nothing was changed.`, {
    field: 'node',
    fix: `End the cut first: ${quoted(lab, { do: 'heal' })}${otherwise === '' ? '' : `. ${otherwise}`}`,
  });

/**
 * The first database with votes whose quorum a node cannot use because of a cut link. Commands for the cluster would
 * hang there.
 */
export function quorumBeyondCut(view: LabView | null, node: string): DatabaseView | undefined {
  return view?.databases.filter(hasVotes).find((database) => {
    const own = replicaOn(database, node);
    if (own?.cutFrom?.some((other) => replicaOn(database, other)?.answers === true) !== true) return false;
    const { state, leader, members, voting } = tallyOf(database);
    if (state === 'lost') return database.withoutQuorum === undefined;
    return (
      (leader !== null && isCutFrom(own, leader)) || (own.answers && members.includes(node) && !voting.includes(node))
    );
  });
}

/**
 * These nodes in their order, but those last that cut links keep from a quorum, and before them those that miss another
 * node.
 */
export function bestLinked(view: LabView | null, nodes: readonly string[]): readonly string[] {
  const isCut = (node: string) => view?.databases.some((one) => replicaOn(one, node)?.cutFrom !== undefined) === true;
  const rank = (node: string) => (!isCut(node) ? 0 : quorumBeyondCut(view, node) === undefined ? 1 : 2);
  return nodes.toSorted((a, b) => rank(a) - rank(b));
}

/** @throws LabError 'input/invalid' if a cut link keeps the server on `node` from replicating from `source` */
export function refuseCutSource(lab: string, database: DatabaseView | undefined, node: string, source: string): void {
  if (isCutFrom(replicaOn(database, node), source))
    throw cutError(lab, `${node} cannot replicate from ${source}, because their link is cut`);
}

/**
 * @throws LabError 'input/invalid' if a copy that is to be promoted is cut off alone, while the others still work
 *   together
 */
export function refuseAlone(lab: string, database: DatabaseView | undefined, node: string): void {
  if (database === undefined || !isCutOffAlone(database, node)) return;
  const anyway = quoted(lab, { do: 'action', action: 'promote', node, settings: { others: false } });
  throw cutError(lab, `${node} is cut off, so no other server could follow it`, `To cause split brain: ${anyway}`);
}

/** Says, before a promotion begins, which servers it leaves alone. @param active those of them that take writes */
export function leaveSteps(node: string, far: readonly string[], active: readonly string[]): readonly Step[] {
  if (far.length === 0) return [];
  const cannot = `An operator on the side of ${node} cannot reach ${someNodes(far)}.`;
  const effect = `${someNodes(active)} ${plural(active.length, 'keeps its role', 'keep their roles')}, so the promotion causes split brain.`;
  const words = active.length === 0 ? cannot : `${cannot} ${effect}`;
  return [procedureStep('beyond-cut', `Leave ${someNodes(far)} beyond the cut`, () => Promise.resolve(words))];
}
