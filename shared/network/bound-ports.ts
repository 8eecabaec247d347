import type { LabView } from '../model/lab.ts';

/**
 * Returns the view with only the logical ports that are bound to a node. The Cluster view draws no others, and a
 * Northbound can have thousands of them, while views are sent and recorded several times per second.
 */
export const withBoundPorts = (view: LabView): LabView => ({
  ...view,
  logical: { ...view.logical, ports: view.logical.ports.filter(({ node }) => node !== null) },
});
