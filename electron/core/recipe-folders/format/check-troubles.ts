import { memberActions } from '../../../../shared/model/member-actions.ts';
import type { Findings } from '../../../lib/files/shape/findings.ts';
import type { Path } from '../../../lib/files/shape/tree.ts';
import type { Move, Trouble } from '../../recipes/troubles/trouble.ts';
import { startServicesId, type RecipeFile } from './recipe-file.ts';
import { referrer } from './references.ts';
import { checkSize, typedSettings } from './test-cases.ts';

/** Checks that each cause has at most one repair, and that the recipe has it. */
export function checkCauses(recipe: RecipeFile, found: Findings): void {
  for (const [index, { repair, command }] of recipe.causes.entries()) {
    const at = (key: string) => ['causes', index, key];
    if (repair !== null && command !== null)
      found.refuse(at('command'), ['A cause has `repair` or `command`, not both.', 'Remove one of them.']);
    if (repair === memberActions.remove.id && recipe.join.length === 0 && found.wasRead(['join']))
      found.refuse(at('repair'), ['Without `join`, no node can be replaced.', 'Add `join`, or name an action.']);
    if (repair !== memberActions.remove.id && repair !== startServicesId)
      referrer(recipe, found)(at('repair'), repair, 'action');
  }
}

/** Checks the troubles against the rest of the recipe, and gives their values the types of their settings. */
export function checkedTroubles(recipe: RecipeFile, found: Findings): readonly Trouble[] {
  if (recipe.troubles.length > 0 && recipe.canary === null)
    found.refuse(['troubles'], ['Troubles are judged by writes, but the recipe has no test client.', 'Add `canary`.']);
  const checked = (moves: readonly Move[], path: Path) =>
    moves.map((move, index): Move => {
      if (!('do' in move)) return move;
      referrer(recipe, found)([...path, index, 'do'], move.do, 'action');
      return { ...move, with: typedSettings(recipe, move.do, move.with ?? {}, [...path, index, 'with'], found) };
    });
  return recipe.troubles.map((trouble) => {
    const at = (key: string) => ['troubles', trouble.name, key];
    const { nodes = null, expect = null, mend } = trouble;
    checkSize(recipe, { nodes, expect }, at, found);
    if (trouble.says === null)
      for (const key of ['about', 'says', 'quotes', 'mend', 'challenge'].filter((one) => found.has(at(one))))
        found.refuse(at(key), [
          'A harmless trouble has no warning and no repair.',
          `Remove \`${key}\` or \`harmless\`.`,
        ]);
    return {
      ...trouble,
      settings: typedSettings(recipe, null, trouble.settings ?? {}, at('set'), found),
      stage: checked(trouble.stage, at('stage')),
      ...(mend === undefined ? {} : { mend: checked(mend, at('mend')) }),
    };
  });
}
