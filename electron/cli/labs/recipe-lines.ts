import { shortHash, type RecipeVersion } from '../../../shared/model/recipe-folder.ts';
import type { LabRecipe } from '../../../shared/model/recipe-card.ts';
import { printable } from '../../../shared/text/printable.ts';

/** The recipe of a lab, if that is a folder. */
export interface InspectedRecipe {
  /** Missing if the recipe cannot be read. */
  readonly version?: RecipeVersion;
  /** Why it cannot be read. The lab is not observed then. */
  readonly problem?: string;
  /** A sentence, if its folder has changed or is gone, or a new lab would get another version. */
  readonly changed?: string;
}

/** Undefined for a built-in recipe. */
export function inspectedRecipe({ card, ...rest }: LabRecipe): InspectedRecipe | undefined {
  if (card === null) return rest;
  return card.version === undefined ? undefined : { version: card.version, ...rest };
}

/** What to know beside the headline, which is only as true as the recipe's status scripts. */
export function recipeLines({ version, problem, changed }: InspectedRecipe = {}): readonly string[] {
  return [
    ...(version === undefined || (version.origin === 'shipped' && version.test?.passed !== false)
      ? []
      : [`Version ${shortHash(version.hash)} of its recipe ${testWords(version)}.`]),
    ...[problem ?? [], changed ?? []].flat().map(printable),
  ];
}

/** E.g. `has passed recipe test`. */
export function testWords({ test }: RecipeVersion): string {
  if (test === undefined) return 'has not been tested on this machine (`quorate recipe test`)';
  if (!test.passed)
    return `has failed \`quorate recipe test\`${test.failed.length === 0 ? '' : `: ${test.failed.join('; ')}`}`;
  return `has passed ${test.scope === 'full' ? '' : 'only a part of '}\`quorate recipe test\``;
}
