import { LabError, toWireError } from '../../../shared/errors.ts';
import type { ActionInfo } from '../../../shared/model/recipe.ts';
import { fillUserTexts } from '../../../shared/model/secret-markers.ts';
import { separateSecrets } from '../../lib/secrets/separate-secrets.ts';
import type { ActionInput } from '../requests/read-actions.ts';
import { checkGivenSecrets, requireAllSecrets } from '../requests/request-secrets.ts';
import { SecretMasker } from '../steps/secrets.ts';
import type { Step } from '../steps/step.ts';

/** Returns an action with values in place of its markers. @throws LabError 'input/invalid' if one has none */
export function fillActionSecrets(input: ActionInput): ActionInput {
  const filled = fillUserTexts(input, input.secrets ?? {});
  requireAllSecrets(filled);
  checkGivenSecrets(filled);
  return filled;
}

/** Plans an action, and masks the secrets of its settings in its steps and in a refusal. @throws what `plan` throws */
export function planWithMaskedSecrets(
  { settings = {}, secrets = {} }: ActionInput,
  { parameters }: ActionInfo,
  plan: () => readonly Step[],
): readonly Step[] {
  const plainFields = parameters.flatMap(({ key, type }) => (type === 'text' ? [] : `settings.${key}`));
  const values = [secrets, separateSecrets({ settings }, plainFields).secrets].flatMap((one) => Object.values(one));
  if (values.length === 0) return plan();
  // An action may split a text into arguments, which its command line then quotes separately.
  const actionSecrets = values.flatMap((value) => [value, ...value.split(/\s+/)]);
  try {
    return plan().map((step) => ({ ...step, actionSecrets }));
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    const masked = new SecretMasker().addUserSecrets(actionSecrets).maskError(toWireError(error));
    throw new LabError(masked.code, masked.message, masked);
  }
}
