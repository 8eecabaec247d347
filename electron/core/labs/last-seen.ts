import type { DatabaseView } from '../../../shared/model/database.ts';
import type { LabState, LabView, Saving } from '../../../shared/model/lab.ts';
import type { Warning } from '../../../shared/model/warning.ts';
import type { Found } from '../../engines/found.ts';
import { isCut } from './lab-view.ts';

/** What lists show of a lab from its last observation. */
export interface LastSeen {
  readonly state: LabState;
  /** Missing if a node has changed since, as are the warnings. */
  readonly databases?: readonly DatabaseView[];
  readonly warnings?: readonly Warning[];
  /** See `NodeView.outside`. */
  readonly outside: readonly string[];
  readonly saving?: Saving | undefined;
  /** What the engine said about the nodes at that time. Only for comparisons. */
  readonly nodeStates: string;
}

/** @param found what the view was made from */
export function lastSeenOf({ state, databases, warnings, saving, nodes }: LabView, found: Found): LastSeen {
  const outside = nodes.filter((node) => node.outside).map(({ name }) => name);
  return { state, databases, warnings, outside, saving, nodeStates: statesOf(found) };
}

/**
 * What still holds for a lab that nobody observes. A node that was stopped, paused, cut or restarted since makes the
 * old headline wrong.
 */
export function stillKnown(seen: LastSeen, found: Found): LastSeen {
  const { state, outside, nodeStates } = seen;
  return nodeStates === statesOf(found) ? seen : { state, outside, nodeStates };
}

const statesOf = ({ nodes }: Found): string =>
  nodes
    .map((node) => `${node.id} ${node.state} ${node.since} ${isCut(node)}`)
    .toSorted()
    .join();
