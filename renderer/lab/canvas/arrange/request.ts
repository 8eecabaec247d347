import type { NodeGroup } from '../../../../shared/model/zones.ts';
import type { NodeForm } from '../form.ts';
import type { PartitionPicture } from '../sides/partition-picture.ts';

/** What a layout must make room for. It contains no roles, so that a failover cannot move a node. */
export interface LayoutRequest {
  readonly nodes: readonly string[];
  /** The zones or hosts, each of which gets a frame. */
  readonly groups?: readonly NodeGroup[];
  /** Whether the gaps between the frames should be wide enough for a latency, if there is room. */
  readonly hasGapLabels?: boolean;
  readonly partition?: PartitionPicture | null;
  /** Whether workload ports are attached to the cards. */
  readonly hasPorts?: boolean;
  /** Whether the cards have a row for instances, and an uplink lies below them. Its host is not among `nodes`. */
  readonly hasUplink?: boolean;
  /** The number of networks that are drawn as lines. */
  readonly busCount?: number;
  /** The range of heights of the layer below the nodes, in world units. */
  readonly lowerLayerHeight?: { readonly min: number; readonly max: number } | null;
}

/** One way to arrange the nodes, which may or may not fit on the screen. */
export interface Arrangement {
  readonly form: NodeForm;
  readonly rowCount: number;
  /** Whether the nodes stand far enough apart for an arrow and its label between them. */
  readonly isDirect: boolean;
  /** `compact` shortens footers, and omits the ports of small cards. `tight` also leaves no room for labels. */
  readonly density: 'roomy' | 'compact' | 'tight';
}
