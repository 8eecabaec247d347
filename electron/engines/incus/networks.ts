import { LabError } from '../../../shared/errors.ts';
import { overlapsAnySubnet } from '../subnets.ts';
import type { FoundNetwork } from '../found-resources.ts';
import type { NetworkSpec } from '../specs.ts';
import { labelKeys } from '../labels.ts';
import type { IncusApi } from './api.ts';
import { readAddressesByNetwork } from './instance.ts';
import { createRecord, isErrorWithCode, listRecords, removeRecord, type IncusRecord } from './records.ts';

/**
 * A claim is a record that reserves a bridge for a lab network. If that network does not exist after this time, the
 * claim is assumed to have been left by a killed process.
 */
const staleClaimAgeMs = 60_000;

const getClaimName = (bridge: string) => `quorate-uses-${bridge}`;

/**
 * Lists the bridges that an administrator has assigned to this project. They span all hosts, and are the only networks
 * that nodes can use.
 */
async function listProjectBridges(api: IncusApi): Promise<readonly string[]> {
  const { config } = await api.requestJson<{ readonly config: Readonly<Record<string, string>> }>({
    method: 'GET',
    path: `/projects/${encodeURIComponent(api.project)}`,
    purpose: 'read the project',
  });
  const names = (config['restricted.networks.access'] ?? '').split(',').map((name) => name.trim());
  return names.filter((name) => name !== '');
}

/**
 * Creates a lab network. Quorate cannot create networks in Incus, so it claims one of the bridges that an administrator
 * has assigned to the project. Claims and networks are stored as records, which are Incus profiles with string
 * properties (`facts`). Profile names are unique, so two processes can neither claim the same bridge nor create two
 * networks with the same name.
 * @throws LabError 'engine/subnet-taken' | 'engine/conflict' | 'engine/refused' if no bridge is free
 */
export async function createIncusNetwork(api: IncusApi, spec: NetworkSpec, signal: AbortSignal): Promise<FoundNetwork> {
  if (signal.aborted) throw new LabError('cancelled', 'Cancelled.');
  const [records, bridges] = await Promise.all([listRecords(api), listProjectBridges(api)]);
  const overlappingNetwork = records.find(
    ({ facts, kind }) => kind === 'network' && overlapsAnySubnet(spec.subnet, [facts['subnet'] ?? '']),
  );
  // If the overlapping network also has the same name, creating the record below reports a conflict instead.
  if (overlappingNetwork !== undefined && overlappingNetwork.name !== spec.name)
    throw new LabError(
      'engine/subnet-taken',
      `Subnet ${spec.subnet} is already used by ${overlappingNetwork.name}. Nothing was created.`,
    );
  const bridge = await claimBridge(api, spec.name, bridges, records, signal);
  const labels = { [labelKeys.lab]: spec.lab, [labelKeys.role]: spec.role, ...spec.labels };
  try {
    const facts = { subnet: spec.subnet, bridge };
    await createRecord(api, { name: spec.name, kind: 'network', facts, labels }, signal);
  } catch (error) {
    await removeRecord(api, getClaimName(bridge));
    throw error;
  }
  return { id: spec.name, name: spec.name, lab: spec.lab, subnet: spec.subnet, labels };
}

/** Claims the first bridge that is unclaimed or whose claim is stale, and returns its name. */
async function claimBridge(
  api: IncusApi,
  networkName: string,
  bridges: readonly string[],
  records: readonly IncusRecord[],
  signal: AbortSignal,
): Promise<string> {
  for (const bridge of bridges) {
    const claim = records.find(({ name }) => name === getClaimName(bridge));
    if (claim !== undefined) {
      const isClaimInUse = records.some(({ kind, name }) => kind === 'network' && name === claim.facts['network']);
      const isClaimRecent = Date.now() - Number(claim.facts['createdAt']) < staleClaimAgeMs;
      if (isClaimInUse || isClaimRecent) continue;
      await removeRecord(api, claim.name);
    }
    const facts = { network: networkName, createdAt: String(Date.now()) };
    try {
      await createRecord(api, { name: getClaimName(bridge), kind: 'claim', facts, labels: {} }, signal);
      return bridge;
    } catch (error) {
      // A conflict means that another process has just claimed this bridge, so try the next.
      if (!isErrorWithCode(error, 'engine/conflict')) throw error;
    }
  }
  throw new LabError(
    'engine/refused',
    bridges.length === 0
      ? `The project ${api.project} has no networks for labs.`
      : `All ${bridges.length} networks of the project ${api.project} are in use.`,
    { fix: 'Destroy a lab, or ask an administrator of the cluster for more networks.' },
  );
}

/**
 * Removes a lab network and releases its bridge.
 * @throws LabError 'engine/conflict' while a node that runs, or may be running, is attached
 */
export async function removeIncusNetwork(
  api: IncusApi,
  name: string,
  listRunningAttachments: (lab: string) => Promise<readonly { readonly network: string; readonly node: string }[]>,
): Promise<void> {
  const records = await listRecords(api);
  const network = records.find((record) => record.kind === 'network' && record.name === name);
  if (network === undefined) return;
  const lab = network.labels[labelKeys.lab] ?? '';
  const attachedNodes = (await listRunningAttachments(lab))
    .filter((attachment) => attachment.network === name)
    .map(({ node }) => node);
  if (attachedNodes.length > 0)
    throw new LabError(
      'engine/conflict',
      `Nodes are still attached to the network ${name}: ${attachedNodes.join(', ')}.`,
    );
  await removeRecord(api, name);
  await removeRecord(api, getClaimName(network.facts['bridge'] ?? ''));
  // Also remove leftover records: those of nodes in this network whose instance is gone, and those of the lab's link
  // faults.
  const isOrphanedNodeRecord = ({ kind, isUsedByInstance, labels }: IncusRecord) =>
    kind === 'node' && !isUsedByInstance && name in readAddressesByNetwork(labels);
  const isLinkFaultRecord = ({ kind, labels }: IncusRecord) => kind === 'links' && labels[labelKeys.lab] === lab;
  const leftovers = records.filter((record) => isOrphanedNodeRecord(record) || isLinkFaultRecord(record));
  for (const record of leftovers) await removeRecord(api, record.name);
}

/** Returns the lab networks among the records, sorted by name. */
export function listIncusNetworks(records: readonly IncusRecord[]): readonly FoundNetwork[] {
  return records
    .filter(({ kind }) => kind === 'network')
    .map(({ name, facts, labels }) => ({
      id: name,
      name,
      lab: labels[labelKeys.lab] ?? '',
      subnet: facts['subnet'] ?? '',
      labels,
    }))
    .toSorted((a, b) => a.name.localeCompare(b.name));
}
