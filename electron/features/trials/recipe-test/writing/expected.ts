import { plural } from '../../../../../shared/text/sentences.ts';
import { canWrite } from '../../../../../shared/verdict/can-write.ts';
import type { Expected } from '../../../../core/recipes/troubles/trouble.ts';
import type { LabView } from '../../../../../shared/model/lab.ts';
import { headlineOf } from '../../checks/prediction.ts';
import { Roles } from '../../scripted/roles.ts';
import type { Tested } from '../../scripted/tested.ts';

/**
 * Whether a lab's headline matches the `expect` of a recipe's test: a split brain, no writes, the number of nodes that
 * it can lose, or that it can only lose followers.
 */
export function isExpected(recipe: Tested, view: LabView, expected: Expected): boolean {
  const writability = canWrite(view, []);
  const { margin, expendable } = headlineOf(view);
  if (expected === 'split') return !writability.can && writability.cause === 'split';
  if (expected === 'no-writes')
    return !writability.can && !['split', 'unknown', 'electing'].includes(writability.cause);
  if (!writability.can) return false;
  if (expected !== 'followers') return margin === expected;
  return expendable.length > 0 && !expendable.includes(new Roles(recipe, view).leader ?? '');
}

/** Describes an expected headline, as the claim of a check. */
export const expectedWords = (expected: Expected): string =>
  expected === 0
    ? 'there is a node that it cannot lose'
    : typeof expected === 'number'
      ? `it can lose any ${expected} ${plural(expected, 'node', 'nodes')}`
      : { followers: 'it can lose only followers', 'no-writes': 'no writes', split: 'split' }[expected];
