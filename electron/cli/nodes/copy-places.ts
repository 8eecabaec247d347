import { LabError } from '../../../shared/errors.ts';

/** A copy between this computer and a node. */
export interface Copy {
  readonly direction: 'in' | 'out';
  readonly node: string;
  /** In the node. A relative path starts where commands do. */
  readonly remote: string;
  readonly local: string;
}

/** A single letter is a drive of Windows. */
const inNode = /^([a-z][a-z0-9-]+):(.*)$/s;

/** Reads the two places of `quorate cp`, of which one is `NODE:PATH`. @throws LabError 'input/invalid' */
export function readCopy(from: string, to: string): Copy {
  const [source, target] = [inNode.exec(from), inNode.exec(to)];
  const [, node, remote] = source ?? target ?? [];
  const local = source === null ? from : to;
  if (node === undefined || remote === undefined || (source !== null && target !== null))
    throw new LabError('input/invalid', 'Exactly one of the two paths must be in a node.', {
      fix: 'Write it as NODE:PATH, e.g. node-1:/tmp. Start a local name that has a colon with ./',
    });
  if (remote === '' || local === '')
    throw new LabError('input/invalid', 'A path is empty.', { fix: 'Use . for the current folder.' });
  return { direction: source === null ? 'in' : 'out', node, remote, local };
}
