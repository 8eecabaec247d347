import { shortenHash, type RecipeVersion } from '../../../shared/model/recipe-folder.ts';
import type { LabRecipe } from '../../../shared/model/recipe-card.ts';
import { escapeControlCharacters } from '../../../shared/text/printable.ts';

/** What `quorate inspect` reports about a lab's recipe, if that is a recipe folder. */
export interface InspectedRecipe {
  /** The version that the lab uses. Missing if the recipe cannot be read. */
  readonly version?: RecipeVersion;
  /** Why the recipe cannot be read. In that case the lab is not observed. */
  readonly problem?: string;
  /** A sentence for the user if the folder has changed or is gone, or if a new lab would get another version. */
  readonly changed?: string;
}

/** Extracts what `quorate inspect` reports about a lab's recipe. Returns undefined for a built-in recipe. */
export function toInspectedRecipe({ card: description, ...caveats }: LabRecipe): InspectedRecipe | undefined {
  // A recipe that cannot be read has no description, and only the caveats are known.
  if (description === null) return caveats;
  return description.version === undefined ? undefined : { version: description.version, ...caveats };
}

/**
 * Formats the caveats about a recipe. They are printed under the headline, because it is only as reliable as the
 * recipe's status scripts.
 */
export function formatRecipeCaveats({
  version,
  problem,
  changed: changeNotice,
}: InspectedRecipe = {}): readonly string[] {
  const isShippedWithoutFailedTest = version?.origin === 'shipped' && version.test?.passed !== false;
  const testCaveats =
    version === undefined || isShippedWithoutFailedTest
      ? []
      : [`Version ${shortenHash(version.hash)} of its recipe ${describeRecipeTestStatus(version)}.`];
  const otherCaveats = [problem, changeNotice].filter((caveat) => caveat !== undefined);
  return [...testCaveats, ...otherCaveats.map(escapeControlCharacters)];
}

/** Describes the test status of a recipe version as the end of a sentence, e.g. `has passed recipe test`. */
export function describeRecipeTestStatus({ test }: RecipeVersion): string {
  if (test === undefined) return 'has not been tested on this machine (`quorate recipe test`)';
  if (!test.passed)
    return `has failed \`quorate recipe test\`${test.failed.length === 0 ? '' : `: ${test.failed.join('; ')}`}`;
  return `has passed ${test.scope === 'full' ? '' : 'only a part of '}\`quorate recipe test\``;
}
