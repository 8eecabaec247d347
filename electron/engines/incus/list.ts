import { compareNames } from '../../../shared/text/name-order.ts';
import { LabError } from '../../../shared/errors.ts';
import type { Found, FoundNode } from '../found.ts';
import { label } from '../labels.ts';
import type { IncusApi } from './api.ts';
import { withHeldLinks } from '../link-program.ts';
import { heldBy } from './held-links.ts';
import { findInstance, foundNode, type InstanceAnswer } from './instance.ts';
import { listNetworks } from './networks.ts';
import { isCode, listRecords, type ObjectRecord } from './records.ts';

/** Milliseconds. Incus waits up to 30 s for a host that was just lost. */
const listTimeout = 4000;

/** Nodes in any state and networks, of one lab or of all. If the cluster does not respond, `missing` says so. */
export async function list(api: IncusApi, place: string, lab?: string): Promise<Found> {
  try {
    const records = (await listRecords(api)).filter(({ labels }) => lab === undefined || labels[label.lab] === lab);
    const nodes = await listNodes(api, records);
    const held = nodes.map((node) => ({ lab: node.lab, links: heldBy(node, records)?.links ?? [] }));
    return { nodes, networks: withHeldLinks({ networks: listNetworks(records), nodes }, held), missing: [] };
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    return { nodes: [], networks: [], missing: [`${place}: ${error.message}`] };
  }
}

/** Nodes on a host that does not respond are unreachable: they exist, and may run. */
async function listNodes(api: IncusApi, records: readonly ObjectRecord[]): Promise<readonly FoundNode[]> {
  const own = records.filter(({ kind, isUsed }) => kind === 'node' && isUsed);
  if (own.length === 0) return [];
  const instances = await allInstances(api, own);
  return own
    .filter(({ name }) => instances.has(name))
    .map((record) => foundNode(record, instances.get(record.name) ?? null, api.timeoutFactor))
    .toSorted((a, b) => compareNames(a.name, b.name));
}

/** By name. Null if the host does not respond; missing if the instance was removed meanwhile. */
async function allInstances(
  api: IncusApi,
  records: readonly ObjectRecord[],
): Promise<ReadonlyMap<string, InstanceAnswer | null>> {
  const call = { method: 'GET', path: '/instances', query: { recursion: 1 }, what: 'list nodes' } as const;
  try {
    // Without a filter: with one, Incus leaves out the instances of hosts that are offline.
    const all = await api.json<readonly InstanceAnswer[]>({ ...call, timeout: listTimeout });
    return new Map(all.map((one) => [one.name, one]));
  } catch (error) {
    if (!isCode(error, 'engine/unreachable')) throw error;
    // One host may be lost, and Incus waits for it. The others respond.
    const instances = new Map<string, InstanceAnswer | null>();
    const ask = async ({ name }: ObjectRecord) => {
      const found = await findInstance(api, name).catch((error: unknown) => {
        if (isCode(error, 'engine/unreachable')) return 'away' as const;
        throw error;
      });
      if (found !== null) instances.set(name, found === 'away' ? null : found);
    };
    await Promise.all(records.map(ask));
    return instances;
  }
}
