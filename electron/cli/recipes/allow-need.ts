import { LabError } from '../../../shared/errors.ts';
import { openNetworkKey } from '../../../shared/model/open-network.ts';
import type { RecipeNeed } from '../../../shared/model/recipe-need.ts';
import { needNames } from '../../core/recipe-folders/privileges.ts';
import { canPrompt, printNote, requireConsent, type CliContext } from '../cli.ts';

/**
 * Allows a privilege beyond the lab until this command ends, if `--allow` names it or the user agrees in a terminal.
 * Neither `--yes` nor a missing terminal counts as consent.
 * @param refusal says what the need allows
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
    printNote(cli, refusal.fix ?? '');
    const question = need === openNetworkKey ? 'Open the network?' : 'Allow it for this command?';
    await requireConsent(cli, {}, question, 'Nothing was created.');
  }
  await cli.client.call('recipe.allow', { recipe, need });
}
