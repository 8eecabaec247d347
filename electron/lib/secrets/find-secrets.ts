import { listSecretNames, secretMarkerPattern } from '../../../shared/model/secret-markers.ts';
import { secretPatterns } from './mask-secrets.ts';
import { isSecretParameter } from './secret-parameters.ts';

/** The place of a secret in a text. `end` is exclusive. */
export interface SecretSpan {
  readonly start: number;
  readonly end: number;
  /** The key that the text gives it, e.g. `core.trust_password` in a preseed. */
  readonly key?: string | undefined;
}

/** Matches what is public, although it looks like a token: certificates, and the public keys of SSH. */
const publicKeyPattern = /-----BEGIN CERTIFICATE-----[^]*?-----END CERTIFICATE-----|\b(?:ssh|ecdsa)-[\w-]+ AAAA\S+/g;
/** Matches the placeholders that stand for a secret which Quorate generates. Any other `$` is text. */
const placeholderPattern = /\$(?:PASSWORD|TOKEN|CERTIFICATE)\b/;
/** Matches an entry of a YAML mapping. The groups are its indentation, its key, and either its block or its value. */
const yamlEntryPattern =
  /^( *)(?:- )?["']?([\w.-]+)["']?: +(?:[|>][+-]?\n(?=((?:\1 +\S.*(?:\n|$))+))|("(?:[^"\\\n]|\\.)*"|'(?:[^'\n]|'')*'|[^\s#{[|>](?:\S| +(?=[^\s#]))*))/dgm;

/** Finds the secrets in the value of a setting, such as a preseed or a command, in order and without overlaps. */
export function findSecrets(key: string, text: string): readonly SecretSpan[] {
  if (hasSecretName(key, text) && listSecretNames(text).length === 0) return [{ start: 0, end: text.length }];
  const blank = (match: string) => '\0'.repeat(match.length);
  // The patterns would take a value that begins with `$` for a shell variable.
  const searched = text.replaceAll(publicKeyPattern, blank).replaceAll(secretMarkerPattern, blank).replaceAll('$', '%');
  const entries = [...searched.matchAll(yamlEntryPattern)].flatMap(({ 2: name = '', indices }): SecretSpan[] => {
    const [start, end] = indices?.[3] ?? indices?.[4] ?? [0, 0];
    // In a list of keys with values, `key` only names another setting.
    return name !== 'key' && hasSecretName(name, unquote(text.slice(start, end))) ? [{ start, end, key: name }] : [];
  });
  const matches = secretPatterns.flatMap((pattern) =>
    [...searched.matchAll(pattern)].map(({ 0: match, 1: prefix = '', index }) => ({
      start: index + prefix.length,
      end: index + match.length,
    })),
  );
  const isSecretText = ({ start, end }: SecretSpan) =>
    start < end &&
    !searched.slice(start, end).includes('\0') &&
    !placeholderPattern.test(text.slice(start, end)) &&
    !/^>[+-]?$/.test(text.slice(start, end));
  return mergeSpans([...entries, ...matches].map((span) => trimSpan(text, span)).filter(isSecretText));
}

/** Whether a value is a secret by its name, and not by a part of it. */
const hasSecretName = (key: string, value: string): boolean =>
  isSecretParameter(key, 'x') && isSecretParameter(key, value);

const unquote = (text: string): string => text.replace(/^(["'])(.*)\1$/, '$2');

/** Leaves the spaces and quotes around a secret in the text. */
function trimSpan(text: string, span: SecretSpan): SecretSpan {
  const whole = text.slice(span.start, span.end);
  const value = unquote(whole.trim());
  const start = span.start + whole.length - whole.trimStart().length + (whole.trim().length - value.length) / 2;
  return { ...span, start, end: start + value.length };
}

function mergeSpans(spans: readonly SecretSpan[]): readonly SecretSpan[] {
  const merged: SecretSpan[] = [];
  for (const span of spans.toSorted((a, b) => a.start - b.start)) {
    const last = merged.at(-1);
    if (last === undefined || span.start >= last.end) merged.push(span);
    else merged[merged.length - 1] = { ...last, end: Math.max(last.end, span.end) };
  }
  return merged;
}
