import { plural } from '../../../../../shared/text/sentences.ts';
import { canWrite } from '../../../../../shared/verdict/can-write.ts';
import type { Expected } from '../../../../core/recipes/troubles/trouble.ts';
import type { LabView } from '../../../../../shared/model/lab.ts';
import { headlineOf } from '../../checks/prediction.ts';
import { Roles } from '../../scripted/roles.ts';
import type { Tested } from '../../scripted/tested.ts';

/** Whether the verdict is what a test expects. */
export function isExpected(recipe: Tested, view: LabView, expected: Expected): boolean {
  const now = canWrite(view, []);
  const { margin, expendable } = headlineOf(view);
  if (expected === 'split') return !now.can && now.cause === 'split';
  if (expected === 'no-writes') return !now.can && !['split', 'unknown', 'electing'].includes(now.cause);
  if (!now.can) return false;
  if (expected !== 'followers') return margin === expected;
  return expendable.length > 0 && !expendable.includes(new Roles(recipe, view).leader ?? '');
}

/** For the claim of a check. */
export const expectedWords = (expected: Expected): string =>
  expected === 0
    ? 'there is a node that it cannot lose'
    : typeof expected === 'number'
      ? `it can lose any ${expected} ${plural(expected, 'node', 'nodes')}`
      : { followers: 'it can lose only followers', 'no-writes': 'no writes', split: 'split' }[expected];
