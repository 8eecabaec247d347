import type { NodeJoin } from '../../../shared/model/forming.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { formingWords as words } from '../forming/words.ts';

/** What a node's card says while the node is on its way into the cluster. */
export interface CardJoin {
  readonly state: Exclude<NodeJoin['state'], 'member' | 'unknown'>;
  /** For the card's header, e.g. `token issued`, or the product's word for a joining node. */
  readonly label: string;
  /** Takes the place of the roles. Null if the node has servers, whose roles say more. */
  readonly body: { readonly title: string; readonly detail: string } | null;
}

/** Returns null for a member, for a node that is down or silent, and unless the lab is formed by hand. */
export function describeCardJoin({ forming, nodes }: LabView, name: string): CardJoin | null {
  const { state = 'member', word } = forming?.nodes.find(({ node }) => node === name) ?? {};
  const isRunning = nodes.some((node) => node.name === name && node.state === 'running' && !node.cut);
  if (forming === undefined || state === 'member' || state === 'unknown' || !isRunning) return null;
  const { mistake, steps } = forming;
  const nextStep = steps.find(({ subject, isDone }) => subject === name && !isDone);
  const bodies = {
    outside: { title: '', detail: nextStep === undefined ? '' : words.next(nextStep.title) },
    'token-issued': { title: words.readyToJoin, detail: words.tokenUnused },
    refused: { title: mistake?.meaning?.split(/(?<=\.) /)[0] ?? '', detail: mistake?.quote?.text ?? '' },
    joining: null,
    'own-cluster': null,
  };
  return {
    state,
    label: state === 'joining' ? (word ?? words.states.joining) : words.states[state],
    body: bodies[state],
  };
}
