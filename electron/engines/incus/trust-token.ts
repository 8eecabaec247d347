import * as v from 'valibot';
import { LabError } from '../../../shared/errors.ts';

/** A parsed token from `incus config trust add`, which lets one client add its certificate to the cluster, once. */
export interface TrustToken {
  /** The encoded token, as the client sends it to the cluster. */
  readonly text: string;
  /** E.g. `10.0.0.11:8443`. */
  readonly addresses: readonly string[];
  /** SHA-256 of the cluster's certificate, as 64 hexadecimal digits. */
  readonly fingerprint: string;
}

/** `CertificateAddToken` of Incus (shared/api/certificate.go). */
const schema = v.object({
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
  const text = input.trim().split(/\s+/).at(-1) ?? '';
  const content = decode(text);
  const { success, output } = v.safeParse(schema, content);
  if (!success) {
    const isJoinToken = typeof content === 'object' && content !== null && 'server_name' in content;
    const why = isJoinToken
      ? 'This token adds a server to the cluster, not a client.'
      : 'This is not a token of an Incus cluster.';
    throw new LabError('input/invalid', why, { field: 'token', fix: newTokenHint });
  }
  // Incus writes the year 1 for a token that does not expire.
  const expiresAt = Date.parse(output.expires_at ?? '');
  if (expiresAt > 0 && expiresAt < now)
    throw new LabError('input/invalid', `This token expired at ${new Date(expiresAt).toISOString()}.`, {
      field: 'token',
      fix: newTokenHint,
    });
  return { text, addresses: output.addresses, fingerprint: output.fingerprint };
}

function decode(text: string): unknown {
  try {
    return JSON.parse(Buffer.from(text, 'base64').toString());
  } catch {
    return null;
  }
}
