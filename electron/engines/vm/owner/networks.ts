import { randomUUID } from 'node:crypto';
import { mkdir, readdir, rm } from 'node:fs/promises';
import { BlockList } from 'node:net';
import type { LinkState } from '../../../../shared/model/link.ts';
import type { Events } from './events.ts';
import { readJson, writeJson } from './json-file.ts';
import type { Listed } from './listed.ts';
import { Refusal } from './refusal.ts';
import { Switch } from './switch.ts';

const folder = 'networks';

interface StoredNetwork {
  readonly version: 1;
  readonly id: string;
  readonly name: string;
  /** CIDR */
  readonly subnet: string;
  readonly internal: boolean;
  readonly labels: Readonly<Record<string, string>>;
  /** Faults of links, also those that have ended by now. */
  readonly links: readonly LinkState[];
}

/** Networks of the Docker API (`POST /networks/create`). Each one is a switch. */
export class Networks {
  readonly #all = new Map<string, { readonly stored: StoredNetwork; readonly switch: Switch }>();

  /** @param usersOf names of the running nodes that are connected to a network */
  constructor(
    private readonly events: Events,
    private readonly usersOf: (network: string) => readonly string[],
  ) {}

  async open(): Promise<void> {
    await mkdir(folder, { recursive: true });
    for (const file of await readdir(folder)) {
      const stored = file.endsWith('.json') ? await readJson<StoredNetwork>(`${folder}/${file}`) : null;
      if (stored === null) continue;
      const own = new Switch();
      own.links = stored.links;
      this.#all.set(stored.name, { stored, switch: own });
    }
  }

  get count(): number {
    return this.#all.size;
  }

  async create(body: NetworkBody): Promise<{ readonly Id: string }> {
    const { Name: name, Labels: labels, IPAM, Internal: internal = false } = body;
    const subnet = IPAM?.Config?.[0]?.Subnet ?? '';
    if (this.#all.has(name)) throw new Refusal(409, `network with name ${name} already exists`);
    const taken = [...this.#all.values()].find(({ stored }) => overlap(stored.subnet, subnet));
    if (taken !== undefined)
      throw new Refusal(403, `Pool overlaps with other one on this address space: ${taken.stored.name}`);
    const stored: StoredNetwork = {
      version: 1,
      id: randomUUID(),
      name,
      subnet,
      internal,
      labels: labels ?? {},
      links: [],
    };
    this.#all.set(name, { stored, switch: new Switch() });
    await writeJson(fileOf(name), stored);
    this.events.send({ type: 'network', action: 'create', id: stored.id, attributes: { name } });
    return { Id: stored.id };
  }

  async remove(name: string): Promise<void> {
    const found = this.#find(name);
    if (found === undefined) throw new Refusal(404, `network ${name} not found`);
    const users = this.usersOf(found.stored.name);
    if (users.length > 0) throw new Refusal(403, `network ${name} has active endpoints: ${users.join(', ')}`);
    this.#all.delete(found.stored.name);
    await rm(fileOf(found.stored.name), { force: true });
    this.events.send({ type: 'network', action: 'destroy', id: found.stored.id, attributes: { name } });
  }

  /** Replaces all faults of a network. */
  async setLinks(name: string, { Links: links }: { readonly Links?: readonly LinkState[] }): Promise<void> {
    const found = this.#find(name);
    if (found === undefined) throw new Refusal(404, `network ${name} not found`);
    if (!Array.isArray(links)) throw new Refusal(400, 'Links has to be a list');
    const stored = { ...found.stored, links };
    this.#all.set(stored.name, { stored, switch: found.switch });
    found.switch.links = links;
    await writeJson(fileOf(stored.name), stored);
    this.events.send({ type: 'network', action: 'links', id: stored.id, attributes: { name: stored.name } });
  }

  list(): readonly Listed[] {
    return [...this.#all.values()].map(({ stored: { id, name, subnet, internal, labels, links } }) => ({
      Id: id,
      Name: name,
      Driver: 'switch',
      Internal: internal,
      Labels: labels,
      Links: links.filter(({ until = Infinity }) => until > Date.now()),
      IPAM: { Config: [{ Subnet: subnet }] },
    }));
  }

  /** @throws Refusal 404 */
  need(name: string): { readonly id: string; readonly name: string; readonly prefix: string; readonly switch: Switch } {
    const found = this.#find(name);
    if (found === undefined) throw new Refusal(404, `network ${name} not found`);
    const { id, name: full, subnet } = found.stored;
    return { id, name: full, prefix: subnet.slice(subnet.indexOf('/') + 1), switch: found.switch };
  }

  #find(name: string) {
    return this.#all.get(name) ?? [...this.#all.values()].find(({ stored }) => stored.id === name);
  }
}

export interface NetworkBody {
  readonly Name: string;
  readonly Internal?: boolean;
  readonly Labels?: Readonly<Record<string, string>>;
  readonly IPAM?: { readonly Config?: readonly { readonly Subnet: string }[] };
}

const fileOf = (name: string) => `${folder}/${encodeURIComponent(name)}.json`;

/** Two subnets overlap if the smaller one begins within the larger one. */
function overlap(a: string, b: string): boolean {
  return begins(a, b) || begins(b, a);
}

function begins(subnet: string, within: string): boolean {
  const [address = '', prefix = ''] = within.split('/');
  const list = new BlockList();
  list.addSubnet(address, Number(prefix));
  return list.check(subnet.split('/')[0] ?? '');
}
