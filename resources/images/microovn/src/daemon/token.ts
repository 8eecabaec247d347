import { createHash, randomBytes } from 'node:crypto';
import { DaemonApiError } from './refusal.ts';

/** The contents of a join token. The token is compact JSON with the keys in this order, encoded as base64. */
export interface JoinToken {
  /** 64 hex digits. */
  readonly secret: string;
  /** SHA-256 of the cluster certificate, hex. */
  readonly fingerprint: string;
  /** `ip:port` of every member when the token was created. */
  readonly join_addresses: readonly string[];
}

/** 32 random bytes as hex. */
export function createTokenSecret(): string {
  return randomBytes(32).toString('hex');
}

/**
 * Hashes a token's secret. The database stores only this hash, so that reading the database does not let anybody join.
 */
export function secretHash(secret: string): string {
  return createHash('sha256').update(secret).digest('hex');
}

export function encodeJoinToken(token: JoinToken): string {
  const { secret, fingerprint, join_addresses } = token;
  return Buffer.from(JSON.stringify({ secret, fingerprint, join_addresses })).toString('base64');
}

/**
 * Decodes a join token.
 * @throws DaemonApiError 400 with the message of Go's base64 or JSON decoder, as in MicroOVN. Valid JSON that is not a
 *   token gets Quorate's own message
 */
export function decodeJoinToken(text: string): JoinToken {
  const errorOffset = findBase64ErrorOffset(text);
  if (errorOffset !== null) throw new DaemonApiError(400, `illegal base64 data at input byte ${errorOffset}`);
  const json = Buffer.from(text, 'base64').toString('utf8');
  let value: unknown;
  try {
    value = JSON.parse(json);
  } catch {
    throw new DaemonApiError(400, describeJsonError(json));
  }
  if (!isToken(value)) throw new DaemonApiError(400, 'The join token lacks a secret, a fingerprint or join addresses');
  return value;
}

function isToken(value: unknown): value is JoinToken {
  if (typeof value !== 'object' || value === null) return false;
  const { secret, fingerprint, join_addresses: addresses } = value as Partial<Record<keyof JoinToken, unknown>>;
  if (typeof secret !== 'string' || typeof fingerprint !== 'string' || !Array.isArray(addresses)) return false;
  return addresses.length > 0 && addresses.every((address) => typeof address === 'string');
}

/**
 * Returns the offset that Go's `CorruptInputError` reports for invalid padded base64, or `null` if the text is valid.
 * Base64 consists of groups of four digits (`A-Za-z0-9+/`), and a last group of two or three digits is padded with `=`.
 * Line ends are ignored.
 * @see https://github.com/golang/go/blob/master/src/encoding/base64/base64.go decodeQuantum
 */
function findBase64ErrorOffset(text: string): number | null {
  const allChars = [...Buffer.from(text)].map((code, offset) => ({ char: String.fromCharCode(code), offset }));
  const chars = allChars.filter(({ char }) => char !== '\n' && char !== '\r');
  const firstNonDigitIndex = chars.findIndex(({ char }) => !/[A-Za-z0-9+/]/.test(char));
  const isPadding = (index: number) => chars[index]?.char === '=';
  const hasOnlyDigits = firstNonDigitIndex === -1;
  const digitCount = hasOnlyDigits ? chars.length : firstNonDigitIndex;
  const digitsInLastGroup = digitCount % 4;
  // Without padding, the last group must be complete.
  if (hasOnlyDigits) return digitsInLastGroup === 0 ? null : allChars.length - digitsInLastGroup;
  const offsetOf = (index: number) => chars[index]?.offset ?? allChars.length;
  // An invalid character, or padding too early in a group.
  if (!isPadding(firstNonDigitIndex) || digitsInLastGroup < 2) return offsetOf(firstNonDigitIndex);
  const needsSecondPadding = digitsInLastGroup === 2;
  const paddingEnd = firstNonDigitIndex + (needsSecondPadding ? 2 : 1);
  // Two digits need a second `=`. If another character is in its place, Go reports the offset just before it.
  if (needsSecondPadding && chars.length === firstNonDigitIndex + 1) return allChars.length;
  if (needsSecondPadding && !isPadding(firstNonDigitIndex + 1)) return offsetOf(firstNonDigitIndex + 1) - 1;
  // Nothing may follow the padding.
  return paddingEnd < chars.length ? offsetOf(paddingEnd) : null;
}

/** Go's message for the two common cases: an invalid first character, and text that ends too early. */
function describeJsonError(json: string): string {
  const firstCharacter = json.trimStart()[0];
  if (firstCharacter === undefined) return 'unexpected end of JSON input';
  // A JSON value starts with a brace, a bracket, a quote, a number, or `true`, `false` or `null`.
  if (!/[{["\-0-9tfn]/.test(firstCharacter))
    return `invalid character '${firstCharacter}' looking for beginning of value`;
  return 'unexpected end of JSON input';
}
