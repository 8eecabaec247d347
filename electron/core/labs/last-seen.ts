import type { DatabaseView } from '../../../shared/model/database.ts';
import type { LabState, LabView, SnapshotPause } from '../../../shared/model/lab.ts';
import type { Warning } from '../../../shared/model/warning.ts';
import type { FoundResources } from '../../engines/found-resources.ts';
import { isNodeDisconnected } from './lab-view.ts';
import { noZone } from '../../../shared/model/zone-layout.ts';
import type { WorkloadsView } from '../../../shared/model/workloads.ts';

/** The part of a lab's last observation that the list of labs shows. */
export interface LastSeen {
  readonly state: LabState;
  /** Missing if a node has changed since the observation. The same goes for `workloads` and `warnings`. */
  readonly databases?: readonly DatabaseView[];
  readonly workloads?: WorkloadsView | undefined;
  readonly warnings?: readonly Warning[];
  /** The nodes that the product reports as not being members. */
  readonly nonMemberNodes: readonly string[];
  /** The zone of each container, or `noZone`. It can differ from the container's label. */
  readonly zonesByNodeId: ReadonlyMap<string, string>;
  readonly snapshotPause?: SnapshotPause | undefined;
  /** A fingerprint of the nodes' states at the time of the observation. */
  readonly nodesFingerprint: string;
}

/**
 * Extracts from a view what the list of labs needs.
 * @param resources the engine's listing that the view was made from
 */
export function toLastSeen(
  { state, databases, workloads, warnings, saving, nodes }: LabView,
  resources: FoundResources,
): LastSeen {
  const nonMemberNodes = nodes.filter((node) => node.outside).map(({ name }) => name);
  return {
    state,
    databases,
    workloads,
    warnings,
    nonMemberNodes,
    zonesByNodeId: new Map(nodes.map(({ id, zone = noZone }) => [id, zone])),
    snapshotPause: saving,
    nodesFingerprint: fingerprintNodes(resources),
  };
}

/**
 * For a lab that is no longer observed, returns the part of the last observation that still holds. If a node has since
 * been stopped, paused, disconnected or restarted, the databases and warnings are out of date.
 */
export function dropStaleObservations(lastSeen: LastSeen, resources: FoundResources): LastSeen {
  const { state, nonMemberNodes, zonesByNodeId, nodesFingerprint } = lastSeen;
  return nodesFingerprint === fingerprintNodes(resources)
    ? lastSeen
    : { state, nonMemberNodes, zonesByNodeId, nodesFingerprint };
}

const fingerprintNodes = ({ nodes }: FoundResources): string =>
  nodes
    .map((node) => `${node.id} ${node.state} ${node.since} ${isNodeDisconnected(node)}`)
    .toSorted()
    .join();
