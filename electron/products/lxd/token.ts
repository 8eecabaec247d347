import * as v from 'valibot';
import { tryParseJson } from '../../lib/state/state-file.ts';
import type { IssuedToken } from '../../core/steps/guide-step.ts';

/**
 * Finds a node's token in the output of `cluster list-tokens --format csv`, whose first columns are the name and the
 * token (LXD 5.0, Incus 6.0). A token is JSON in base64. One that never expires has the year 1 in `expires_at`.
 */
export function readLxdToken(csv: string, node: string): IssuedToken | null {
  const text = csv
    .split('\n')
    .map((line) => line.split(','))
    .find(([name]) => name === node)?.[1];
  if (text === undefined) return null;
  const token = v.safeParse(v.object({ expires_at: v.string() }), tryParseJson(Buffer.from(text, 'base64').toString()));
  const expiresAt = token.success ? Date.parse(token.output.expires_at) : NaN;
  return { text, expiresAt: expiresAt > 0 ? expiresAt : null };
}
