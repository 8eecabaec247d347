import { randomUUID } from 'node:crypto';
import { mkdir, readdir, rm } from 'node:fs/promises';
import { BlockList } from 'node:net';
import type { LinkState } from '../../../../shared/model/link.ts';
import type { OwnerEventStream } from './events.ts';
import { readMachineJson, writeMachineJson } from './json-file.ts';
import type { DockerListEntry } from './list-entry.ts';
import { OwnerApiError } from './api-error.ts';
import { EthernetSwitch } from './switch.ts';

const networksFolder = 'networks';

interface StoredNetwork {
  readonly version: 1;
  readonly id: string;
  readonly name: string;
  /** CIDR */
  readonly subnet: string;
  readonly internal: boolean;
  readonly labels: Readonly<Record<string, string>>;
  /** The link faults, including expired ones. */
  readonly links: readonly LinkState[];
}

/**
 * Implements the Docker networks API for virtual machines. Each network is a software Ethernet switch, and is stored as
 * a JSON file.
 */
export class MachineNetworks {
  readonly #networks = new Map<string, { readonly stored: StoredNetwork; readonly switch: EthernetSwitch }>();

  /** @param listRunningNodesOn lists the names of the running nodes that are connected to a network */
  constructor(
    private readonly events: OwnerEventStream,
    private readonly listRunningNodesOn: (network: string) => readonly string[],
  ) {}

  /** Loads the stored networks at startup, and creates a switch with the stored faults for each. */
  async load(): Promise<void> {
    await mkdir(networksFolder, { recursive: true });
    for (const file of await readdir(networksFolder)) {
      const stored = file.endsWith('.json') ? await readMachineJson<StoredNetwork>(`${networksFolder}/${file}`) : null;
      if (stored === null) continue;
      const networkSwitch = new EthernetSwitch();
      networkSwitch.linkFaults = stored.links;
      this.#networks.set(stored.name, { stored, switch: networkSwitch });
    }
  }

  get count(): number {
    return this.#networks.size;
  }

  async create(body: NetworkBody): Promise<{ readonly Id: string }> {
    const { Name: name, Labels: labels, IPAM, Internal: internal = false } = body;
    const subnet = IPAM?.Config?.[0]?.Subnet ?? '';
    if (this.#networks.has(name)) throw new OwnerApiError(409, `network with name ${name} already exists`);
    const overlapping = [...this.#networks.values()].find(({ stored }) => subnetsOverlap(stored.subnet, subnet));
    if (overlapping !== undefined)
      throw new OwnerApiError(403, `Pool overlaps with other one on this address space: ${overlapping.stored.name}`);
    const stored: StoredNetwork = {
      version: 1,
      id: randomUUID(),
      name,
      subnet,
      internal,
      labels: labels ?? {},
      links: [],
    };
    this.#networks.set(name, { stored, switch: new EthernetSwitch() });
    await writeMachineJson(getFilePath(name), stored);
    this.events.send({ type: 'network', action: 'create', id: stored.id, attributes: { name } });
    return { Id: stored.id };
  }

  async remove(nameOrId: string): Promise<void> {
    const network = this.#find(nameOrId);
    if (network === undefined) throw new OwnerApiError(404, `network ${nameOrId} not found`);
    const connectedNodes = this.listRunningNodesOn(network.stored.name);
    if (connectedNodes.length > 0)
      throw new OwnerApiError(403, `network ${nameOrId} has active endpoints: ${connectedNodes.join(', ')}`);
    this.#networks.delete(network.stored.name);
    await rm(getFilePath(network.stored.name), { force: true });
    this.events.send({ type: 'network', action: 'destroy', id: network.stored.id, attributes: { name: nameOrId } });
  }

  /** Replaces all faults of a network. */
  async setLinks(nameOrId: string, { Links: links }: { readonly Links?: readonly LinkState[] }): Promise<void> {
    const network = this.#find(nameOrId);
    if (network === undefined) throw new OwnerApiError(404, `network ${nameOrId} not found`);
    if (!Array.isArray(links)) throw new OwnerApiError(400, 'Links has to be a list');
    const stored = { ...network.stored, links };
    this.#networks.set(stored.name, { stored, switch: network.switch });
    network.switch.linkFaults = links;
    await writeMachineJson(getFilePath(stored.name), stored);
    this.events.send({ type: 'network', action: 'links', id: stored.id, attributes: { name: stored.name } });
  }

  list(): readonly DockerListEntry[] {
    return [...this.#networks.values()].map(({ stored: { id, name, subnet, internal, labels, links } }) => ({
      Id: id,
      Name: name,
      Driver: 'switch',
      Internal: internal,
      Labels: labels,
      Links: links.filter(({ until = Infinity }) => until > Date.now()),
      IPAM: { Config: [{ Subnet: subnet }] },
    }));
  }

  /** Returns a network, with the prefix length of its subnet, e.g. `24`. @throws OwnerApiError 404 */
  require(nameOrId: string): {
    readonly id: string;
    readonly name: string;
    readonly prefixLength: string;
    readonly switch: EthernetSwitch;
  } {
    const network = this.#find(nameOrId);
    if (network === undefined) throw new OwnerApiError(404, `network ${nameOrId} not found`);
    const { id, name: storedName, subnet } = network.stored;
    return { id, name: storedName, prefixLength: subnet.slice(subnet.indexOf('/') + 1), switch: network.switch };
  }

  #find(nameOrId: string) {
    return this.#networks.get(nameOrId) ?? [...this.#networks.values()].find(({ stored }) => stored.id === nameOrId);
  }
}

/** The body of `POST /networks/create`. */
export interface NetworkBody {
  readonly Name: string;
  readonly Internal?: boolean;
  readonly Labels?: Readonly<Record<string, string>>;
  readonly IPAM?: { readonly Config?: readonly { readonly Subnet: string }[] };
}

const getFilePath = (name: string) => `${networksFolder}/${encodeURIComponent(name)}.json`;

/** Checks whether two subnets overlap, which they do if one begins within the other. */
function subnetsOverlap(a: string, b: string): boolean {
  return beginsWithin(a, b) || beginsWithin(b, a);
}

/** Checks whether a subnet's first address is in `outerSubnet`. Node's `BlockList` only serves as a CIDR matcher. */
function beginsWithin(subnet: string, outerSubnet: string): boolean {
  const [address = '', prefixLength = ''] = outerSubnet.split('/');
  const matcher = new BlockList();
  matcher.addSubnet(address, Number(prefixLength));
  return matcher.check(subnet.split('/')[0] ?? '');
}
