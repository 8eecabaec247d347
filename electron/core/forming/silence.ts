import { LabError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { formatList } from '../../../shared/text/sentences.ts';
import { listUnobservedNodes } from '../recipes/no-response.ts';

/** Lists the unobserved nodes that may be members. */
export const listUnobservedMembers = ({ nodes, databases }: LabView): readonly string[] =>
  listUnobservedNodes({ nodes: nodes.filter(({ auxiliary }) => auxiliary === undefined), databases });

/** Returns the sentence that says why no step is offered. @param nodes not empty */
export const describeSilence = (nodes: readonly string[]): string =>
  `Quorate cannot see ${formatList(nodes)} at the moment, so it does not know which steps are done.`;

/**
 * Refuses to judge a forming while nodes are silent, because any of them may have the cluster, or be a member.
 * @throws LabError 'source/silent' unless `nodes` is empty
 */
export function refuseSilence(nodes: readonly string[]): void {
  if (nodes.length > 0) throw new LabError('source/silent', describeSilence(nodes), { fix: 'Try again in a moment.' });
}
