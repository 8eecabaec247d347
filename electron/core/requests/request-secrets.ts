import { LabError } from '../../../shared/errors.ts';
import { listLabFileActions } from '../../../shared/model/member-actions.ts';
import type { RecipeInfo } from '../../../shared/model/recipe.ts';
import type { LabRequest, Parameter, Setting } from '../../../shared/model/request.ts';
import {
  fillSecrets,
  formatSecretMarker,
  listMissingSecrets,
  listSecretNames,
  mapUserTexts,
  type SecretValues,
  type UserTexts,
} from '../../../shared/model/secret-markers.ts';
import { formatList } from '../../../shared/text/sentences.ts';
import { findSecrets } from '../../lib/secrets/find-secrets.ts';
import { secretMask } from '../../lib/secrets/secret-parameters.ts';
import { separateSecrets, type SeparatedSecrets } from '../../lib/secrets/separate-secrets.ts';
import { truncateUserInput } from './read-settings.ts';

/**
 * Refuses what would silently leave a lab without its password: a secret that is empty or has no marker, a misspelt
 * marker, and the dots of a masked secret.
 * @throws LabError 'input/*'
 */
export function checkGivenSecrets(input: UserTexts, secrets: SecretValues = {}): void {
  const names = listMissingSecrets(input);
  for (const [name, value] of Object.entries(secrets)) {
    if (!names.includes(name))
      throw new LabError('input/unknown', `There is no marker ${formatSecretMarker(truncateUserInput(name))}.`, {
        field: 'secrets',
        fix: names.length === 0 ? 'Give the value with `--config` or `--set`.' : `The secrets: ${names.join(', ')}.`,
      });
    if (value === '' || listSecretNames(value).length > 0)
      throw new LabError('input/invalid', `The secret ${name} has no value.`, { field: 'secrets' });
  }
  mapUserTexts(input, (text, key, field) => {
    if (/^<\s*secrets?\s*:[^<>]*>$/i.test(text) && listSecretNames(text).length === 0)
      throw new LabError('input/invalid', `${key} has a misspelt marker of a secret.`, {
        field,
        fix: `Write ${formatSecretMarker('NAME')}, with a name of letters, digits, "_" and "-".`,
      });
    if (!fillSecrets(text, secrets).includes(secretMask)) return text;
    throw new LabError('input/invalid', `${key} has the dots that Quorate shows in place of a secret.`, {
      field,
      fix: 'Write the secret itself.',
    });
  });
}

/** Refuses markers without a value. @throws LabError 'input/invalid' */
export function requireAllSecrets(input: UserTexts, secrets?: SecretValues): void {
  const names = listMissingSecrets(input, secrets);
  if (names.length === 0) return;
  throw new LabError('input/invalid', `There is no value for ${formatList(names.map(formatSecretMarker))}.`, {
    field: 'secrets',
    fix: 'Write the value in place of the marker.',
  });
}

/** Puts the markers of the input back into a request that was validated with their values. */
export function restoreMarkers(request: LabRequest, input: UserTexts): LabRequest {
  const markedTexts = new Map<string, string>();
  mapUserTexts(input, (text, _key, field) => {
    if (listSecretNames(text).length > 0) markedTexts.set(field, text);
    return text;
  });
  return mapUserTexts(request, (text, _key, field) => markedTexts.get(field) ?? text);
}

/**
 * Replaces the secrets in a request by markers, as a label or a lab file has it. The value of a choice and a recipe's
 * own default are no secrets, whatever their names.
 * @param knownSecrets the values of markers that the request has already
 */
export function concealRequest(
  request: LabRequest,
  knownSecrets: SecretValues,
  info: RecipeInfo,
): SeparatedSecrets<LabRequest> {
  const plainTexts = new Map<string, string>();
  const collect = (values: Readonly<Record<string, Setting>>, parameters: readonly Parameter[], parent: string) => {
    for (const { key, type, default: defaultValue } of parameters) {
      const value = values[key];
      const text = typeof value === 'string' ? fillSecrets(value, knownSecrets) : '';
      if ((type !== 'text' || text === defaultValue) && findSecrets(key, text).length > 0)
        plainTexts.set(`${parent}.${key}`, text);
    }
  };
  collect(request.settings, info.parameters, 'settings');
  for (const [index, action] of (request.then ?? []).entries()) {
    const { parameters = [] } = listLabFileActions(info).find(({ id }) => id === action.do) ?? {};
    collect(action.with, parameters, `then.${index}.with`);
  }
  const plainFields = [...plainTexts.keys()];
  const separated = separateSecrets(
    mapUserTexts(request, (text, _key, field) => plainTexts.get(field) ?? text),
    plainFields,
  );
  return {
    request: { ...separated.request, ...(plainFields.length > 0 && { plainFields }) },
    secrets: { ...knownSecrets, ...separated.secrets },
  };
}
