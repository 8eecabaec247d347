import { formatNodeList } from '../../text/link-summary.ts';
import { plural } from '../../text/sentences.ts';
import type { EntityView } from '../entity.ts';
import type { LabView } from '../lab.ts';
import type { Warning } from '../warning.ts';
import type { Inconsistency } from './inconsistency.ts';

const isErrorState = (state: string | null) => /^(error(ed)?|failed|broken|unavailable)$/i.test(state ?? '');
const isPendingState = (state: string | null) => /^pending$/i.test(state ?? '');

/**
 * Checks the product's objects, such as storage pools: none is in a state of error, half created, or on an unknown
 * node. The warnings are informational, since a product has warnings of its own for the objects that clients need.
 */
export function checkEntities(view: LabView): readonly Inconsistency[] {
  if (view.entities?.answers !== true) return [];
  return view.entities.entities.flatMap((entity): readonly Inconsistency[] => {
    const problem = findProblem(view, entity);
    if (problem === null) return [];
    const { kind, name, command, on } = entity;
    const warning: Warning = {
      code: problem.code,
      message: `The ${kind} ${name} ${problem.message}.`,
      ...(command === undefined ? {} : { fix: `For its details, run \`${command}\` on a member.` }),
      informational: true,
    };
    // A product cannot tell the state of an object whose only node has a fault, and may call that an error.
    return [{ warning, names: [name], explainedBy: on.length === 1 ? on.map(({ node }) => node) : [] }];
  });
}

/** Returns what is wrong with an entity, as the rest of a sentence that begins with its name. */
function findProblem({ nodes }: LabView, { state, on }: EntityView): Pick<Warning, 'code' | 'message'> | null {
  const listNodes = (hasState: (state: string | null) => boolean) =>
    on.filter((placement) => hasState(placement.state)).map(({ node }) => node);
  const [failedNodes, pendingNodes] = [listNodes(isErrorState), listNodes(isPendingState)];
  const holders = on.map(({ node }) => node);
  const pendingText = `still pending on ${formatNodeList(pendingNodes)}`;
  if (isErrorState(state) || failedNodes.length > 0) {
    const errorState = on.find((placement) => isErrorState(placement.state))?.state ?? state;
    const where = failedNodes.length === 0 ? '' : ` on ${formatNodeList(failedNodes)}`;
    const pendingSuffix = pendingNodes.length === 0 ? '' : `, and is ${pendingText}`;
    return { code: 'entity/failed', message: `is in the state ${errorState}${where}${pendingSuffix}` };
  }
  const unknownNodes = holders.filter((node) => nodes.every(({ name }) => name !== node));
  if (unknownNodes.length > 0) {
    const clause = plural(unknownNodes.length, 'is no node', 'are no nodes');
    return {
      code: 'entity/unknown-node',
      message: `is on ${formatNodeList(unknownNodes)}, which ${clause} of this lab`,
    };
  }
  if (pendingNodes.length === 0) return null;
  const otherMembers = nodes
    .filter(
      ({ name, auxiliary, outside }) => auxiliary === undefined && outside !== true && !pendingNodes.includes(name),
    )
    .map(({ name }) => name);
  // An object that is pending on all members is consistent, and only waits for its creation.
  if (otherMembers.length === 0) return null;
  const lackingMembers = otherMembers.filter((name) => !holders.includes(name));
  const contrast =
    lackingMembers.length === 0
      ? `but not on ${formatNodeList(otherMembers)}`
      : `and is not defined on ${formatNodeList(lackingMembers)}`;
  return { code: 'entity/incomplete', message: `is ${pendingText}, ${contrast}` };
}
