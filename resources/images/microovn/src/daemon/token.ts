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
export function newSecret(): string {
  return randomBytes(32).toString('hex');
}

/** The database only contains this hash, so that nobody can join after reading the database. */
export function secretHash(secret: string): string {
  return createHash('sha256').update(secret).digest('hex');
}

export function encodeToken(token: JoinToken): string {
  const { secret, fingerprint, join_addresses } = token;
  return Buffer.from(JSON.stringify({ secret, fingerprint, join_addresses })).toString('base64');
}

/**
 * Decodes a join token.
 * @throws DaemonApiError 400 with the message of Go's base64 or JSON decoder, as in MicroOVN. Valid JSON that is not a
 *   token gets Quorate's own message
 */
export function decodeToken(text: string): JoinToken {
  const bad = findBase64ErrorOffset(text);
  if (bad !== null) throw new DaemonApiError(400, `illegal base64 data at input byte ${bad}`);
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
 * The offset in Go's `CorruptInputError` for invalid padded base64, or `null` if it is valid. This is the
 * offset of an invalid byte, or of the first byte of an incomplete group of four, or the length if a second `=`
 * is missing. Line ends are ignored.
 * @see https://github.com/golang/go/blob/master/src/encoding/base64/base64.go decodeQuantum
 */
function findBase64ErrorOffset(text: string): number | null {
  const bytes = [...Buffer.from(text)].map((code, at) => ({ char: String.fromCharCode(code), at }));
  const shown = bytes.filter(({ char }) => char !== '\n' && char !== '\r');
  const wrong = shown.findIndex(({ char }) => !/[A-Za-z0-9+/]/.test(char));
  const isPadding = (index: number) => shown[index]?.char === '=';
  const digits = wrong === -1 ? shown.length : wrong;
  const filled = digits % 4;
  if (wrong === -1) return filled === 0 ? null : bytes.length - filled;
  const at = (index: number) => shown[index]?.at ?? bytes.length;
  if (!isPadding(wrong) || filled < 2) return at(wrong);
  const end = wrong + (filled === 2 ? 2 : 1);
  if (filled === 2 && shown.length === wrong + 1) return bytes.length;
  if (filled === 2 && !isPadding(wrong + 1)) return at(wrong + 1) - 1;
  return end < shown.length ? at(end) : null;
}

/** Go's message for the two common cases: an invalid first character, and text that ends too early. */
function describeJsonError(json: string): string {
  const first = json.trimStart()[0];
  if (first === undefined) return 'unexpected end of JSON input';
  if (!/[{["\-0-9tfn]/.test(first)) return `invalid character '${first}' looking for beginning of value`;
  return 'unexpected end of JSON input';
}
