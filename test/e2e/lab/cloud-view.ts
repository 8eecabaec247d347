import type { LabView } from '../../../shared/model/lab.ts';
import type { NodeView } from '../../../shared/model/node.ts';
import type { WorkloadsView } from '../../../shared/model/workloads.ts';
import { labView, type Shape } from './views.ts';

/** A lab with instances and the host `outside`, in the form that the backend sends. Only for tests. */
export function cloudView(shape: Shape, workloads: WorkloadsView | null, host: Partial<NodeView> = {}): LabView {
  const base = labView({ name: 'cloud', ...shape });
  const [model] = labView({ nodes: 1 }).nodes;
  if (model === undefined) throw new Error('The lab has no nodes.');
  const outside: NodeView = {
    ...model,
    name: 'outside',
    id: '0a75',
    auxiliary: 'uplink',
    services: [],
    addresses: [{ network: 'cloud-underlay', address: '172.28.32.100', connected: true }],
    ...host,
  };
  const gateways = workloads?.uplink?.gateways.map(({ network, node, standby }) => ({ port: network, node, standby }));
  return {
    ...base,
    recipeTitle: 'Incus on OVN',
    nodes: [...base.nodes, outside],
    databases: base.databases.map((one) => (one.id === 'cluster' ? { ...one, title: 'Incus', short: 'Incus' } : one)),
    logical: { ...base.logical, ...(gateways && { gateways }) },
    ...(workloads && { workloads }),
  };
}
