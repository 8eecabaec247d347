import { LabError } from '../../shared/errors.ts';

/** Creates the error for a lab that does not exist. */
export function createUnknownLabError(lab: string): LabError {
  const fix = "`quorate list` shows your labs, and so does the app's Home screen.";
  return new LabError('input/unknown', `There is no lab "${lab}".`, { field: 'lab', fix });
}

/** Creates the error for a node that its lab does not have. It lists the nodes that exist. */
export function createNoSuchNodeError(
  lab: string,
  name: string,
  nodes: readonly { readonly node: string }[],
): LabError {
  const fix = `It has ${nodes.map(({ node }) => node).join(', ') || 'no nodes'}.`;
  return new LabError('input/unknown', `${lab} has no node "${name}".`, { field: 'node', fix });
}

/** The advice if Quorate has not heard from a node, which is no reason to change the node. */
export const retryWhenIdleAdvice = 'Try again. This computer or the engine may be busy.';

/** Builds the error for a node in the state `unreachable`, which may well be running. */
export const createUnreachableError = (node: string): LabError =>
  new LabError('engine/unreachable', `The engine does not respond about ${node}, so its state is unknown.`, {
    fix: retryWhenIdleAdvice,
  });
