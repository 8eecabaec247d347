import { formatTimeOfDay } from '../../lib/format.ts';

/**
 * The texts of the canvas's layer menu, and of the product's objects (e.g. instances and storage pools) on the canvas
 * and in the side panel.
 */
export const entityWords = {
  layers: {
    title: 'Layers and legend',
    layers: 'Layers',
    legend: 'Legend',
    management: 'Management',
    networks: 'Networks',
    tunnels: 'Tunnels',
    logical: 'Logical',
  },
  entities: {
    layer: 'Objects',
    title: 'Objects',
    traffic: 'Traffic goes to',
    onNode: (node: string) => `On ${node}`,
    details: 'Details',
    onAll: (nodeCount: number) => {
      if (nodeCount === 1) return 'its only node';
      return nodeCount === 2 ? 'both nodes' : `all ${String(nodeCount)} nodes`;
    },
    onNone: 'on no node',
    notKnown: 'location unknown',
    holds: (objectList: string, staleSince: number | null) =>
      `has ${objectList}${staleSince === null ? '' : ` as of ${formatTimeOfDay(staleSince)}`}`,
    none: 'No objects yet.',
    noneText: 'There are no instances, storage pools or networks.',
    unasked: 'Unknown until the nodes respond.',
    noResponseYet: (source: string) => `Unknown: ${source} has not responded yet.`,
    silent: (source: string) => `Unknown: ${source} does not respond.`,
    asOf: (at: number) => `last known at ${formatTimeOfDay(at)}`,
    unformed: 'No node is a member yet.',
    unformedTry: 'To create the cluster, type in the shell of a node:',
    unformedText: 'This lab was deployed without a cluster, so that you can create it yourself.',
    unfinished: 'The deploy stopped before the cluster was formed.',
  },
} as const;
