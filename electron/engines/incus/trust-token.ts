import * as v from 'valibot';
import { LabError } from '../../../shared/errors.ts';

/** A parsed token from `incus config trust add`, which lets one client add its certificate to the cluster, once. */
export interface TrustToken {
  readonly encoded: string;
  /** E.g. `10.0.0.11:8443`. */
  readonly addresses: readonly string[];
  /** SHA-256 of the cluster's certificate, as 64 hexadecimal digits. */
  readonly fingerprint: string;
}

/** `CertificateAddToken` of Incus (shared/api/certificate.go). */
const tokenSchema = v.object({
  client_name: v.string(),
  fingerprint: v.pipe(v.string(), v.regex(/^[0-9a-f]{64}$/)),
  addresses: v.pipe(v.array(v.string()), v.minLength(1)),
  secret: v.string(),
  expires_at: v.optional(v.string()),
});

const newTokenHint =
  'An administrator of the cluster creates one: `incus config trust add NAME --restricted --projects PROJECT`';

/** Parses and validates a trust token as the user pasted it. @throws LabError 'input/invalid' with the field `token` */
export function parseTrustToken(input: string, now = Date.now()): TrustToken {
  // Take the last word, since the user may also have copied the line that Incus prints before the token.
  const encoded = input.trim().split(/\s+/).at(-1) ?? '';
  const decoded = decode(encoded);
  const { success, output: fields } = v.safeParse(tokenSchema, decoded);
  if (!success) {
    const isJoinToken = typeof decoded === 'object' && decoded !== null && 'server_name' in decoded;
    const message = isJoinToken
      ? 'This token adds a server to the cluster, not a client.'
      : 'This is not a token of an Incus cluster.';
    throw new LabError('input/invalid', message, { field: 'token', fix: newTokenHint });
  }
  // For a token that does not expire, Incus writes the year 1, whose timestamp is negative.
  const expiresAt = Date.parse(fields.expires_at ?? '');
  const hasExpiry = expiresAt > 0;
  if (hasExpiry && expiresAt < now)
    throw new LabError('input/invalid', `This token expired at ${new Date(expiresAt).toISOString()}.`, {
      field: 'token',
      fix: newTokenHint,
    });
  return { encoded, addresses: fields.addresses, fingerprint: fields.fingerprint };
}

function decode(encoded: string): unknown {
  try {
    return JSON.parse(Buffer.from(encoded, 'base64').toString());
  } catch {
    return null;
  }
}
