import { formatTimeOfDay } from '../../lib/format.ts';

/**
 * The texts of the canvas's layer menu, and of the product's objects (e.g. instances and storage pools) on the canvas
 * and in the side panel.
 */
export const entityWords = {
  layers: {
    title: 'Layers and legend',
    layersHeading: 'Layers',
    legendHeading: 'Legend',
    management: 'Management',
    networks: 'Networks',
    tunnels: 'Tunnels',
    logical: 'Logical',
  },
  entities: {
    layerName: 'Objects',
    title: 'Objects',
    trafficTargetsTitle: 'Traffic goes to',
    onNode: (node: string) => `On ${node}`,
    details: 'Details',
    onAllNodes: (nodeCount: number) => {
      if (nodeCount === 1) return 'its only node';
      return nodeCount === 2 ? 'both nodes' : `all ${String(nodeCount)} nodes`;
    },
    onNoNode: 'on no node',
    locationUnknown: 'location unknown',
    nodeSummary: (objectList: string, staleSince: number | null) =>
      `has ${objectList}${staleSince === null ? '' : ` as of ${formatTimeOfDay(staleSince)}`}`,
    emptyTitle: 'No objects yet.',
    emptyText: 'There are no instances, storage pools or networks.',
    noSourceYet: 'Unknown until the nodes respond.',
    noResponseYet: (source: string) => `Unknown: ${source} has not responded yet.`,
    sourceUnresponsive: (source: string) => `Unknown: ${source} does not respond.`,
    lastKnownAt: (at: number) => `last known at ${formatTimeOfDay(at)}`,
    unformedTitle: 'No node is a member yet.',
    unformedOnPurpose: 'This lab was deployed without a cluster, so that you can create it yourself.',
    unformedAfterStoppedDeploy: 'The deploy stopped before the cluster was formed.',
  },
} as const;
