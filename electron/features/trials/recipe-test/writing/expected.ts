import { plural } from '../../../../../shared/text/sentences.ts';
import { canWrite } from '../../../../../shared/verdict/can-write.ts';
import type { ExpectedVerdict } from '../../../../core/recipes/troubles/trouble.ts';
import type { LabView } from '../../../../../shared/model/lab.ts';
import { getIdleHeadline } from '../../checks/prediction.ts';
import { LabRoles } from '../../scripted/roles.ts';
import type { RecipeUnderTest } from '../../scripted/recipe-under-test.ts';

/**
 * Whether a lab's headline matches the `expect` of a recipe's test.
 * - `split`: the database is split.
 * - `no-writes`: writes fail, for a known cause other than a split or an election.
 * - A number: writes work, and the lab can lose that many nodes.
 * - `followers`: writes work, and the lab can lose some node, but not the leader.
 */
export function isHeadlineAsExpected(recipe: RecipeUnderTest, view: LabView, expected: ExpectedVerdict): boolean {
  const noLostNodes: readonly string[] = [];
  const writability = canWrite(view, noLostNodes);
  const { margin, expendable: nodesItCanLose } = getIdleHeadline(view);
  if (expected === 'split') return !writability.canWrite && writability.cause === 'split';
  if (expected === 'no-writes')
    return !writability.canWrite && !['split', 'unknown', 'electing'].includes(writability.cause);
  if (!writability.canWrite) return false;
  if (expected !== 'followers') return margin === expected;
  if (nodesItCanLose.length === 0) return false;
  const leader = new LabRoles(recipe, view).leader ?? '';
  return !nodesItCanLose.includes(leader);
}

/** Describes an expected headline, for the test's report. */
export const describeExpectedHeadline = (expected: ExpectedVerdict): string => {
  if (expected === 0) return 'there is a node that it cannot lose';
  if (typeof expected === 'number') return `it can lose any ${expected} ${plural(expected, 'node', 'nodes')}`;
  return { followers: 'it can lose only followers', 'no-writes': 'no writes', split: 'split' }[expected];
};
