import type { DatabaseView } from '../../../shared/model/database.ts';
import type { LabState, LabView, SnapshotPause } from '../../../shared/model/lab.ts';
import type { Warning } from '../../../shared/model/warning.ts';
import type { FoundResources } from '../../engines/found-resources.ts';
import { isNodeDisconnected } from './lab-view.ts';

/** The part of a lab's last observation that the list of labs shows. */
export interface LastSeen {
  readonly state: LabState;
  /** Missing if a node has changed since the observation. The same goes for `warnings`. */
  readonly databases?: readonly DatabaseView[];
  readonly warnings?: readonly Warning[];
  /** See `NodeView.outside`. */
  readonly outside: readonly string[];
  readonly saving?: SnapshotPause | undefined;
  /** A fingerprint of the nodes' states at that time, to detect changes. */
  readonly nodeStates: string;
}

/** Extracts from a view what the list of labs needs. @param found the listing that the view was made from */
export function toLastSeen({ state, databases, warnings, saving, nodes }: LabView, found: FoundResources): LastSeen {
  const outside = nodes.filter((node) => node.outside).map(({ name }) => name);
  return { state, databases, warnings, outside, saving, nodeStates: fingerprintNodes(found) };
}

/**
 * Returns the part of the last observation that still holds for a lab that is no longer observed. A node that was
 * stopped, paused, disconnected or restarted since makes the old headline wrong.
 */
export function dropStaleObservations(lastSeen: LastSeen, found: FoundResources): LastSeen {
  const { state, outside, nodeStates } = lastSeen;
  return nodeStates === fingerprintNodes(found) ? lastSeen : { state, outside, nodeStates };
}

const fingerprintNodes = ({ nodes }: FoundResources): string =>
  nodes
    .map((node) => `${node.id} ${node.state} ${node.since} ${isNodeDisconnected(node)}`)
    .toSorted()
    .join();
