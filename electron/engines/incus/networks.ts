import { LabError } from '../../../shared/errors.ts';
import { overlaps } from '../subnets.ts';
import type { FoundNetwork } from '../found.ts';
import type { NetworkSpec } from '../specs.ts';
import { label } from '../labels.ts';
import type { IncusApi } from './api.ts';
import { readAddresses } from './instance.ts';
import { createRecord, isCode, listRecords, removeRecord, type ObjectRecord } from './records.ts';

/** Milliseconds after which a claim without a network was left by a killed process. */
const staleClaim = 60_000;

const claimName = (bridge: string) => `quorate-uses-${bridge}`;

/** The bridges that an administrator made for this project: they span all hosts, and nodes have no other network. */
async function labBridges(api: IncusApi): Promise<readonly string[]> {
  const { config } = await api.json<{ readonly config: Readonly<Record<string, string>> }>({
    method: 'GET',
    path: `/projects/${encodeURIComponent(api.project)}`,
    what: 'read the project',
  });
  const names = (config['restricted.networks.access'] ?? '').split(',').map((name) => name.trim());
  return names.filter((name) => name !== '');
}

/**
 * Takes a free bridge of the project for a network of a lab. Incus refuses a second profile with the same name, so two
 * processes never take the same bridge, or make two networks with the same name.
 * @throws LabError 'engine/subnet-taken' | 'engine/conflict' | 'engine/refused' if no bridge is free
 */
export async function createNetwork(api: IncusApi, spec: NetworkSpec, signal: AbortSignal): Promise<FoundNetwork> {
  if (signal.aborted) throw new LabError('cancelled', 'Cancelled.');
  const [records, bridges] = await Promise.all([listRecords(api), labBridges(api)]);
  const user = records.find(({ facts, kind }) => kind === 'network' && overlaps(spec.subnet, [facts['subnet'] ?? '']));
  if (user !== undefined && user.name !== spec.name)
    throw new LabError(
      'engine/subnet-taken',
      `Subnet ${spec.subnet} is already used by ${user.name}. Nothing was created.`,
    );
  const bridge = await claimBridge(api, spec.name, bridges, records, signal);
  const labels = { [label.lab]: spec.lab, [label.role]: spec.role, ...spec.labels };
  try {
    const facts = { subnet: spec.subnet, bridge };
    await createRecord(api, { name: spec.name, kind: 'network', facts, labels }, signal);
  } catch (error) {
    await removeRecord(api, claimName(bridge));
    throw error;
  }
  return { id: spec.name, name: spec.name, lab: spec.lab, subnet: spec.subnet, labels };
}

async function claimBridge(
  api: IncusApi,
  network: string,
  bridges: readonly string[],
  records: readonly ObjectRecord[],
  signal: AbortSignal,
): Promise<string> {
  for (const bridge of bridges) {
    const claim = records.find(({ name }) => name === claimName(bridge));
    if (claim !== undefined) {
      const isNeeded = records.some(({ kind, name }) => kind === 'network' && name === claim.facts['network']);
      if (isNeeded || Date.now() - Number(claim.facts['createdAt']) < staleClaim) continue;
      await removeRecord(api, claim.name);
    }
    const facts = { network, createdAt: String(Date.now()) };
    try {
      await createRecord(api, { name: claimName(bridge), kind: 'claim', facts, labels: {} }, signal);
      return bridge;
    } catch (error) {
      if (!isCode(error, 'engine/conflict')) throw error;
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

/** @throws LabError 'engine/conflict' while a node that runs, or may run, is connected */
export async function removeNetwork(
  api: IncusApi,
  name: string,
  runningNodes: (lab: string) => Promise<readonly { readonly network: string; readonly node: string }[]>,
): Promise<void> {
  const records = await listRecords(api);
  const network = records.find((record) => record.kind === 'network' && record.name === name);
  if (network === undefined) return;
  const lab = network.labels[label.lab] ?? '';
  const users = (await runningNodes(lab)).filter((one) => one.network === name).map(({ node }) => node);
  if (users.length > 0)
    throw new LabError('engine/conflict', `Nodes are still attached to the network ${name}: ${users.join(', ')}.`);
  await removeRecord(api, name);
  await removeRecord(api, claimName(network.facts['bridge'] ?? ''));
  // What killed processes have left of nodes of this network.
  const leftovers = records.filter(
    ({ kind, isUsed, labels }) =>
      (kind === 'node' && !isUsed && name in readAddresses(labels)) || (kind === 'links' && labels[label.lab] === lab),
  );
  for (const record of leftovers) await removeRecord(api, record.name);
}

export function listNetworks(records: readonly ObjectRecord[]): readonly FoundNetwork[] {
  return records
    .filter(({ kind }) => kind === 'network')
    .map(({ name, facts, labels }) => ({
      id: name,
      name,
      lab: labels[label.lab] ?? '',
      subnet: facts['subnet'] ?? '',
      labels,
    }))
    .toSorted((a, b) => a.name.localeCompare(b.name));
}
