import { LabError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { isUnobserved } from '../../../shared/model/observed.ts';
import { formatList } from '../../../shared/text/sentences.ts';
import { retryWhenIdleAdvice } from '../../lib/unknown-errors.ts';

type ObservedLab = Pick<LabView, 'nodes' | 'databases'>;

/** Lists the nodes whose state the engine does not report, or that run and have a server that is unobserved. */
export const listUnobservedNodes = ({ nodes, databases }: ObservedLab): readonly string[] =>
  nodes
    .filter(({ name, state, answers }) => {
      const replicas = databases.flatMap((database) => database.replicas).filter(({ node }) => node === name);
      return state === 'unreachable' || (state === 'running' && [answers, ...replicas].some(isUnobserved));
    })
    .map(({ name }) => name);

/**
 * Builds the refusal of a plan that depends on nodes which give no response. It advises a restart only if all of them
 * were seen to fail.
 * @param question what is unknown therefore, e.g. `whether there is a cluster`
 */
export function createNoResponseError(view: ObservedLab | null, nodes: readonly string[], question: string): LabError {
  const unheard = view === null ? nodes : nodes.filter((node) => listUnobservedNodes(view).includes(node));
  if (unheard.length > 0)
    return new LabError(
      'source/silent',
      `Quorate has heard nothing from ${formatList(unheard)}, so it is unknown ${question}.`,
      {
        fix: retryWhenIdleAdvice,
      },
    );
  return new LabError('source/silent', `${formatList(nodes)} did not respond, so it is unknown ${question}.`, {
    fix: `Try again. If that does not help, restart ${formatList(nodes)}, and then finish the lab.`,
  });
}
