import { LabError } from '../../../shared/errors.ts';
import { openNetworkKey } from '../../../shared/model/open-network.ts';
import type { RecipeNeed } from '../../../shared/model/recipe-need.ts';
import { needNames } from '../../core/recipe-folders/privileges.ts';
import { canPrompt, printNote, requireConsent, type CliContext } from '../cli.ts';

/**
 * Allows the need of a built-in recipe until this command ends, if `--allow` names it or the user agrees in a terminal.
 * As for the other privileges that reach beyond a lab, neither `--yes` nor a missing terminal counts as consent.
 * @param refusal the backend's error, which says what the need allows
 * @throws LabError `refusal` if the user cannot be asked, 'cancelled' if they say no, 'input/invalid' for a misspelt
 *   `--allow`
 */
export async function allowRecipeNeed(
  cli: CliContext,
  { recipe, need }: RecipeNeed,
  refusal: LabError,
  { allow = [], yes }: { readonly allow?: readonly string[]; readonly yes?: true },
): Promise<void> {
  const unknownName = allow.find((name) => ![...needNames, openNetworkKey].includes(name));
  if (unknownName !== undefined)
    throw new LabError('input/invalid', `There is no privilege "${unknownName}" to allow.`, {
      fix: `${recipe} needs \`--allow ${need}\`.`,
    });
  if (!allow.includes(need)) {
    if (yes === true || !canPrompt(cli)) throw refusal;
    printNote(cli, refusal.message);
    printNote(cli, `A lab on virtual machines (\`--on vm\`) does not need it. \`--allow ${need}\` agrees in advance.`);
    await requireConsent(cli, {}, 'Allow it for this command?', 'Nothing was created.');
  }
  await cli.client.call('recipe.allow', { recipe, need });
}
