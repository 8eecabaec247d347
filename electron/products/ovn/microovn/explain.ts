import type { FailureExplanation, NodeCommand } from '../../../core/steps/step.ts';

/**
 * Translates a hard-to-understand error of a MicroOVN command into an explanation with a fix, or returns null for an
 * unknown error.
 */
export function explainMicroovnError(output: string, { node, words }: NodeCommand): FailureExplanation | null {
  // Until a node has joined, its daemon logs this for every query. A bootstrap or a join never fails for that reason.
  const formsCluster = words.includes('bootstrap') || words.includes('join');
  if (!formsCluster && /Database is not yet initialized/.test(output))
    return { message: `${node} is not a member of a cluster yet.` };
  const explanations: readonly (readonly [RegExp, FailureExplanation])[] = [
    [
      // MicroOVN prints `CoreTokenRecord not found` for a used, an unknown and a deleted token alike.
      /CoreTokenRecord not found|Token expired/,
      { message: `The token for ${node} was used or has expired.`, fix: 'Retry. This creates a new token.' },
    ],
    [
      /does not contain join token name/,
      { message: `The token was not created for ${node}. Nothing joined, and the token is still valid.` },
    ],
    [
      /entry already exists/,
      {
        message: `The cluster still has a member named ${node}.`,
        fix: `\`microovn cluster remove ${node} --force\`, then retry.`,
      },
    ],
    [
      /UNIQUE constraint failed: core_token_records/,
      { message: 'There is already a token for this node.', fix: 'Retry. This replaces the old token.' },
    ],
    [
      /illegal base64 data|invalid character|unexpected end of JSON|lacks a secret/,
      { message: 'This is not a whole token. A part of it may have been lost in copying.' },
    ],
    [/Database is online/, { message: `${node} is already a member.` }],
    [
      /control\.socket.*(no such file|connection refused)/s,
      { message: `The daemon on ${node} is not running.`, fix: 'Check its log, then retry.', needsDaemon: true },
    ],
    [
      /Found no voters to transfer leadership to/,
      {
        message: 'This member has the only vote in the cluster database, and no other member can take it over.',
        fix: 'Start another member, then retry.',
      },
    ],
    [
      /was removed from the cluster by force/,
      {
        message: `${node} was removed from the cluster while it was not running.`,
        fix: `\`microovn cluster remove ${node}\` on ${node}, then retry.`,
      },
    ],
    [
      /join attempts were unsuccessful/,
      { message: `${node} could not reach any member at the addresses in its token.` },
    ],
  ];
  return explanations.find(([pattern]) => pattern.test(output))?.[1] ?? null;
}
