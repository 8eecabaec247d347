import type { DrillWorkloads } from '../../core/recipes/workloads.ts';
import { ovnDrillWorkloads } from '../ovn/client/workloads.ts';
import { listInstances } from './observe/objects.ts';

/**
 * A drill pings from an instance on a surviving node: to the uplink's host, so that the outage of a gateway counts, or
 * else to another instance. It only takes a path on which packets arrive beforehand.
 */
export const cloudDrillWorkloads: DrillWorkloads = {
  ...ovnDrillWorkloads,
  choosePingEndpoints: ({ workloads, entities }, brokenNode) => {
    const { instances = [], traffic = [], uplink = null } = workloads ?? {};
    const survivors = instances.filter(({ node, state }) => node !== brokenNode && state === 'running');
    const movingNetworks = uplink?.gateways.filter(({ node }) => node === brokenNode).map(({ network }) => network);
    const paths = traffic.flatMap(({ from, to, state }) => {
      const source = survivors.find(({ name }) => name === from);
      const namespace = listInstances(entities).find(({ entity }) => entity.name === from)?.namespace;
      const isOutside = to === uplink?.host.node;
      const address = isOutside ? uplink.host.address : survivors.find(({ name }) => name === to)?.address;
      if (state !== 'arrives' || source === undefined || namespace === undefined || address == null) return [];
      const rank = Number(isOutside) + Number(isOutside && movingNetworks?.includes(source.network ?? '') === true);
      return [{ rank, from: { port: namespace, node: source.node }, to: { port: to, address } }];
    });
    const [best] = paths.toSorted((a, b) => b.rank - a.rank);
    return best === undefined ? null : { from: best.from, to: best.to };
  },
};
