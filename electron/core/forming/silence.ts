import { LabError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { isUnobserved } from '../../../shared/model/observed.ts';
import { formatList } from '../../../shared/text/sentences.ts';

/** Lists the nodes of which it is not known now whether they run, or which servers they have. */
export const listUnobservedNodes = ({ nodes, databases }: LabView): readonly string[] =>
  nodes
    .filter(({ name, state, auxiliary, answers }) => {
      const replicas = databases.flatMap((database) => database.replicas).filter(({ node }) => node === name);
      const isSilent = state === 'running' && [answers, ...replicas].some(isUnobserved);
      return auxiliary === undefined && (state === 'unreachable' || isSilent);
    })
    .map(({ name }) => name);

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
