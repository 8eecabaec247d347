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

/** The timeout for listing all instances. It is short because Incus waits up to 30 s for a host that was just lost. */
const listTimeoutMs = 4000;

/**
 * Lists the nodes, in any state, and the networks of one lab or all labs in an Incus cluster. An unresponsive cluster
 * is reported in `missing`.
 */
export async function list(api: IncusApi, targetName: string, lab?: string): Promise<Found> {
  try {
    const records = (await listRecords(api)).filter(({ labels }) => lab === undefined || labels[label.lab] === lab);
    const nodes = await listNodes(api, records);
    const faults = nodes.map((node) => ({ lab: node.lab, links: heldBy(node, records)?.links ?? [] }));
    return { nodes, networks: withHeldLinks({ networks: listNetworks(records), nodes }, faults), missing: [] };
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    return { nodes: [], networks: [], missing: [`${targetName}: ${error.message}`] };
  }
}

/**
 * Lists the nodes in `records`. Those on an unresponsive host are reported as unreachable: they exist, and may be
 * running.
 */
async function listNodes(api: IncusApi, records: readonly ObjectRecord[]): Promise<readonly FoundNode[]> {
  const nodeRecords = records.filter(({ kind, isUsed }) => kind === 'node' && isUsed);
  if (nodeRecords.length === 0) return [];
  const instances = await fetchInstances(api, nodeRecords);
  return nodeRecords
    .filter(({ name }) => instances.has(name))
    .map((record) => foundNode(record, instances.get(record.name) ?? null, api.timeoutFactor))
    .toSorted((a, b) => compareNames(a.name, b.name));
}

/**
 * Fetches the instances, keyed by name. The value is null if an instance's host is unresponsive; an instance that was
 * removed meanwhile has no entry.
 */
async function fetchInstances(
  api: IncusApi,
  records: readonly ObjectRecord[],
): Promise<ReadonlyMap<string, InstanceAnswer | null>> {
  const call = { method: 'GET', path: '/instances', query: { recursion: 1 }, what: 'list nodes' } as const;
  try {
    // No filter is used, because with one Incus omits the instances of offline hosts.
    const responses = await api.json<readonly InstanceAnswer[]>({ ...call, timeout: listTimeoutMs });
    return new Map(responses.map((one) => [one.name, one]));
  } catch (error) {
    if (!isCode(error, 'engine/unreachable')) throw error;
    // Incus may be waiting for one lost host. Fetch each instance separately, so that those on the other hosts are
    // still found.
    const instances = new Map<string, InstanceAnswer | null>();
    const fetchOne = async ({ name }: ObjectRecord) => {
      const instance = await findInstance(api, name).catch((error: unknown) => {
        if (isCode(error, 'engine/unreachable')) return 'away' as const;
        throw error;
      });
      if (instance !== null) instances.set(name, instance === 'away' ? null : instance);
    };
    await Promise.all(records.map(fetchOne));
    return instances;
  }
}
