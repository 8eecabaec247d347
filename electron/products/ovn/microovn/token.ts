import { createHash } from 'node:crypto';
import * as v from 'valibot';
import { nodeCommand } from '../../../core/recipes/commands.ts';
import type { NodeCommand } from '../../../core/steps/step.ts';
import { tryParseJson } from '../../../lib/state/state-file.ts';
import { clusterDatabase } from './commands.ts';
import type { IssuedToken } from '../../../core/steps/guide-step.ts';

/** Builds the query for a node's unused token. MicroOVN has no command that lists tokens. */
export function buildTokenQuery(executingNode: string, node: string): NodeCommand {
  const transaction = [clusterDatabase.name, { op: 'select', table: 'Token', where: [['name', '==', node]] }];
  return nodeCommand(
    executingNode,
    'ovsdb-client',
    'query',
    `unix:${clusterDatabase.socket}`,
    JSON.stringify(transaction),
  );
}

const resultSchema = v.tuple([v.object({ rows: v.array(v.object({ secret_hash: v.string(), expires: v.number() })) })]);

/**
 * Reads the output of {@link buildTokenQuery}. The cluster only stores the SHA-256 of a token's secret, so the token
 * itself is the word in `printedTexts` that has this secret.
 */
export function readMicroovnToken(queryOutput: string, printedTexts: readonly string[]): IssuedToken | null {
  const result = v.safeParse(resultSchema, tryParseJson(queryOutput));
  const row = result.success ? result.output[0].rows[0] : undefined;
  if (row === undefined) return null;
  const hasSecret = (word: string) => {
    const token = v.safeParse(v.object({ secret: v.string() }), tryParseJson(Buffer.from(word, 'base64').toString()));
    return token.success && createHash('sha256').update(token.output.secret).digest('hex') === row.secret_hash;
  };
  const text = printedTexts.flatMap((printed) => printed.split(/\s+/)).find(hasSecret) ?? null;
  return { text, expiresAt: row.expires === 0 ? null : row.expires };
}
