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
