import type { EngineEvent, Found, FoundNode, TargetInUse } from '../found.ts';
import type { ConnectedEngine } from './connected-engine.ts';

/**
 * Remembers which engine has which lab and node. The names of labs are unique over all engines: if two have a lab of
 * the same name, only that of the first one counts.
 */
export class LabTargets {
  readonly #labs = new Map<string, ConnectedEngine>();
  readonly #nodes = new Map<string, ConnectedEngine>();

  /** @param namesTargets whether nodes and networks get the name of their target */
  constructor(private readonly namesTargets: () => boolean) {}

  ofLab(lab: string): ConnectedEngine | undefined {
    return this.#labs.get(lab);
  }

  ofNode(id: string): ConnectedEngine | undefined {
    return this.#nodes.get(id);
  }

  /** Takes over what one engine has of one lab. */
  keepLab(connected: ConnectedEngine, lab: string, found: Found, askedAt: number): Found {
    if (found.missing.length > 0) return found;
    if (found.nodes.length + found.networks.length === 0) this.#labs.delete(lab);
    else if (!this.#claim(connected, lab)) return { nodes: [], networks: [], missing: [] };
    const others = <T extends { readonly lab: string }>(all: readonly T[]) => all.filter((one) => one.lab !== lab);
    const { nodes, networks } = connected.last;
    this.#keep(
      connected,
      { nodes: [...others(nodes), ...found.nodes], networks: [...others(networks), ...found.networks], missing: [] },
      askedAt,
    );
    return this.#named(connected, found);
  }

  /** Takes over everything that one engine has. If it does not respond, returns what it last had, as unreachable. */
  keepAll(connected: ConnectedEngine, found: Found, askedAt: number): Found {
    const isAway = found.missing.length > 0;
    const all = isAway ? connected.last : found;
    const names = new Set([...all.nodes, ...all.networks].map(({ lab }) => lab));
    for (const [lab, owner] of this.#labs) if (owner === connected && !names.has(lab)) this.#labs.delete(lab);
    connected.hidden = [...names].filter((lab) => !this.#claim(connected, lab));
    const isOurs = ({ lab }: { readonly lab: string }) => !connected.hidden.includes(lab);
    const ours = { nodes: all.nodes.filter(isOurs), networks: all.networks.filter(isOurs), missing: [] };
    if (!isAway) this.#keep(connected, ours, askedAt, true);
    const nodes = isAway ? ours.nodes.map((node) => ({ ...node, state: 'unreachable' as const })) : ours.nodes;
    return this.#named(connected, { ...ours, nodes });
  }

  keepNode(connected: ConnectedEngine, node: FoundNode, askedAt: number): FoundNode {
    if (connected.last.nodes.every(({ id }) => id !== node.id))
      this.#keep(connected, { ...connected.last, nodes: [...connected.last.nodes, node] }, askedAt);
    return this.#namedNode(connected, node);
  }

  /** False for an event about a lab that does not count, because another engine has one of that name. */
  keepEvent(connected: ConnectedEngine, event: EngineEvent): boolean {
    if (!this.#claim(connected, event.lab)) return false;
    if (event.kind === 'node') this.#nodes.set(event.id, connected);
    if (event.action === 'destroy') {
      this.#nodes.delete(event.id);
      const isLeft = ({ id }: { readonly id: string }) => id !== event.id;
      const { nodes, networks } = connected.last;
      this.#keep(
        connected,
        { nodes: nodes.filter(isLeft), networks: networks.filter(isLeft), missing: [] },
        Date.now(),
      );
    }
    return true;
  }

  /** Whether this engine has the lab of that name. Assigns the lab to it if no engine has it. */
  #claim(connected: ConnectedEngine, lab: string): boolean {
    const owner = this.#labs.get(lab) ?? connected;
    this.#labs.set(lab, owner);
    return owner === connected;
  }

  #keep(connected: ConnectedEngine, found: Found, askedAt: number, isListing = false): void {
    connected.keep(found, askedAt, isListing);
    for (const { id } of found.nodes) this.#nodes.set(id, connected);
  }

  #named(connected: ConnectedEngine, found: Found): Found {
    return {
      ...found,
      nodes: found.nodes.map((node) => this.#namedNode(connected, node)),
      networks: found.networks.map((network) => ({ ...network, ...this.#place(connected) })),
    };
  }

  #namedNode = (connected: ConnectedEngine, node: FoundNode): FoundNode => ({ ...node, ...this.#place(connected) });

  #place({ target, isReady, engine }: ConnectedEngine): { readonly place?: TargetInUse } {
    if (target === null || !this.namesTargets()) return {};
    return { place: { name: target.name, cli: isReady ? engine.traits.cli : null } };
  }
}
