import { compareNames } from '../../../shared/text/name-order.ts';
import { LabError } from '../../../shared/errors.ts';
import type { FoundResources, FoundNode } from '../found-resources.ts';
import { labelKeys } from '../labels.ts';
import type { IncusApi } from './api.ts';
import { addLinksToNetworks } from '../link-program.ts';
import { readRecordedFaults } from './recorded-faults.ts';
import { findInstance, toFoundNode, type InstanceResponse } from './instance.ts';
import { listIncusNetworks } from './networks.ts';
import { isErrorWithCode, listRecords, type IncusRecord } from './records.ts';

/** The timeout for listing all instances. It is short because Incus waits up to 30 s for a host that was just lost. */
const listTimeoutMs = 4000;

/**
 * Lists the nodes, in any state, and the networks of one lab or all labs in an Incus cluster. They are described by
 * *records*, the Incus profiles in which Quorate stores its metadata. If the cluster cannot be queried, the lists are
 * empty and `listingErrors` holds the error message.
 */
export async function listIncusResources(api: IncusApi, targetName: string, lab?: string): Promise<FoundResources> {
  try {
    const records = (await listRecords(api)).filter(({ labels }) => lab === undefined || labels[labelKeys.lab] === lab);
    const nodes = await listNodes(api, records);
    const faults = nodes.map((node) => ({ lab: node.lab, links: readRecordedFaults(node, records)?.faults ?? [] }));
    return {
      nodes,
      networks: addLinksToNetworks({ networks: listIncusNetworks(records), nodes }, faults),
      listingErrors: [],
    };
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    return { nodes: [], networks: [], listingErrors: [`${targetName}: ${error.message}`] };
  }
}

/**
 * Lists the nodes in `records`. Nodes on an unresponsive host are reported as unreachable: they exist, and may be
 * running.
 */
async function listNodes(api: IncusApi, records: readonly IncusRecord[]): Promise<readonly FoundNode[]> {
  // A record that no instance uses belongs to a node that does not exist.
  const nodeRecords = records.filter(({ kind, isUsedByInstance }) => kind === 'node' && isUsedByInstance);
  if (nodeRecords.length === 0) return [];
  const instances = await fetchInstances(api, nodeRecords);
  return nodeRecords
    .filter(({ name }) => instances.has(name))
    .map((record) => toFoundNode(record, instances.get(record.name) ?? null, api.timeoutFactor))
    .toSorted((a, b) => compareNames(a.name, b.name));
}

/**
 * Fetches the instances, keyed by name. An instance on an unresponsive host maps to null. A removed instance has no
 * entry.
 */
async function fetchInstances(
  api: IncusApi,
  records: readonly IncusRecord[],
): Promise<ReadonlyMap<string, InstanceResponse | null>> {
  const listRequest = { method: 'GET', path: '/instances', query: { recursion: 1 }, purpose: 'list nodes' } as const;
  try {
    // No filter is used, because with one Incus omits the instances of offline hosts.
    const responses = await api.requestJson<readonly InstanceResponse[]>({ ...listRequest, timeout: listTimeoutMs });
    return new Map(responses.map((instance) => [instance.name, instance]));
  } catch (error) {
    if (!isErrorWithCode(error, 'engine/unreachable')) throw error;
    // Incus may be waiting for one lost host. Fetch each instance separately, so that those on the other hosts are
    // still found.
    const instances = new Map<string, InstanceResponse | null>();
    const fetchIntoMap = async ({ name }: IncusRecord) => {
      const instance = await findInstance(api, name).catch((error: unknown) => {
        if (isErrorWithCode(error, 'engine/unreachable')) return 'host-offline' as const;
        throw error;
      });
      const wasRemoved = instance === null;
      if (!wasRemoved) instances.set(name, instance === 'host-offline' ? null : instance);
    };
    await Promise.all(records.map(fetchIntoMap));
    return instances;
  }
}
