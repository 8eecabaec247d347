import type { Setting } from '../../../shared/model/request.ts';
import {
  fillUserTexts,
  formatSecretMarker,
  listMissingSecrets,
  listSecretNames,
  mapUserTexts,
  type SecretValues,
  type UserTexts,
} from '../../../shared/model/secret-markers.ts';
import { findSecrets, type SecretSpan } from './find-secrets.ts';
import { isSecretParameter, secretMask } from './secret-parameters.ts';

/** A request or lab file that has markers, and the secrets that they have replaced. */
export interface SeparatedSecrets<T> {
  readonly request: T;
  readonly secrets: SecretValues;
}

/**
 * Replaces each secret in a request or lab file by a marker. Equal secrets get the same marker, and existing markers
 * stay. The result only depends on the input, so every process gives the same names to the secrets of one label.
 * @param plainFields the fields that only look like secrets, e.g. `settings.auth` for a choice
 */
export function separateSecrets<T extends UserTexts>(
  input: T,
  plainFields: readonly string[] = [],
): SeparatedSecrets<T> {
  const takenNames = new Set(listMissingSecrets(input));
  const namesByValue = new Map<string, string>();
  const mark = (value: string, key: string) => {
    let name = namesByValue.get(value);
    for (let number = 1; name === undefined; number++) {
      const candidate = number === 1 ? key : `${key}-${number}`;
      if (!takenNames.has(candidate)) name = candidate;
    }
    takenNames.add(name);
    namesByValue.set(value, name);
    return formatSecretMarker(name);
  };
  const request = mapUserTexts(input, (text, key, field) => {
    if (plainFields.includes(field)) return text;
    let [result, copiedUpTo] = ['', 0];
    for (const span of field.startsWith('config.') ? findInParameter(key, text) : findSecrets(key, text)) {
      const { start, value } = withoutIndentation(text, span);
      result += text.slice(copiedUpTo, start) + mark(value, span.key ?? key);
      copiedUpTo = span.end;
    }
    return result + text.slice(copiedUpTo);
  });
  return { request, secrets: Object.fromEntries([...namesByValue].map(([value, name]) => [name, value])) };
}

/** A parameter is a secret as a whole, because only its product knows where a password in it ends. */
const findInParameter = (key: string, text: string): readonly SecretSpan[] =>
  listSecretNames(text).length === 0 && isSecretParameter(key, text)
    ? [{ start: 0, end: text.length }]
    : findSecrets('', text);

/** Removes the indentation that `fillSecrets` puts back. If not all lines have it, it becomes a part of the secret. */
function withoutIndentation(text: string, { start, end }: SecretSpan): { start: number; value: string } {
  const lineStart = text.lastIndexOf('\n', start) + 1;
  const indentation = text.slice(lineStart, start);
  const [first = '', ...rest] = text.slice(start, end).split('\n');
  if (!/^ +$/.test(indentation)) return { start, value: text.slice(start, end) };
  if (!rest.every((line) => line.startsWith(indentation)))
    return { start: lineStart, value: text.slice(lineStart, end) };
  return { start, value: [first, ...rest.map((line) => line.slice(indentation.length))].join('\n') };
}

/** Returns the values of settings as they may be shown, with dots in place of their secrets. */
export function maskSettings(settings: Readonly<Record<string, Setting>>): Readonly<Record<string, Setting>> {
  const { request, secrets } = separateSecrets({ settings });
  return fillUserTexts(request, Object.fromEntries(Object.keys(secrets).map((name) => [name, secretMask]))).settings;
}
