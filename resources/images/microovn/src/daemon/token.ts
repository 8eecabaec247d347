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

/** The database only contains this hash, so that nobody can join after reading the database. */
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
 * Base64 consists of groups of four digits, and a last group of two or three digits is padded with `=`. Line ends are
 * ignored.
 * @see https://github.com/golang/go/blob/master/src/encoding/base64/base64.go decodeQuantum
 */
function findBase64ErrorOffset(text: string): number | null {
  const bytes = [...Buffer.from(text)].map((code, at) => ({ char: String.fromCharCode(code), at }));
  const chars = bytes.filter(({ char }) => char !== '\n' && char !== '\r');
  const firstNonDigit = chars.findIndex(({ char }) => !/[A-Za-z0-9+/]/.test(char));
  const isPadding = (index: number) => chars[index]?.char === '=';
  const digitCount = firstNonDigit === -1 ? chars.length : firstNonDigit;
  const digitsInLastGroup = digitCount % 4;
  // Without padding, the last group must be complete.
  if (firstNonDigit === -1) return digitsInLastGroup === 0 ? null : bytes.length - digitsInLastGroup;
  const offsetOf = (index: number) => chars[index]?.at ?? bytes.length;
  // An invalid character, or padding too early in a group.
  if (!isPadding(firstNonDigit) || digitsInLastGroup < 2) return offsetOf(firstNonDigit);
  const paddingEnd = firstNonDigit + (digitsInLastGroup === 2 ? 2 : 1);
  // Two digits need a second `=`.
  if (digitsInLastGroup === 2 && chars.length === firstNonDigit + 1) return bytes.length;
  if (digitsInLastGroup === 2 && !isPadding(firstNonDigit + 1)) return offsetOf(firstNonDigit + 1) - 1;
  // Nothing may follow the padding.
  return paddingEnd < chars.length ? offsetOf(paddingEnd) : null;
}

/** Go's message for the two common cases: an invalid first character, and text that ends too early. */
function describeJsonError(json: string): string {
  const first = json.trimStart()[0];
  if (first === undefined) return 'unexpected end of JSON input';
  // A JSON value starts with a brace, a bracket, a quote, a number, or `true`, `false` or `null`.
  if (!/[{["\-0-9tfn]/.test(first)) return `invalid character '${first}' looking for beginning of value`;
  return 'unexpected end of JSON input';
}
