import type { EngineEvent, Found, FoundNode, PlaceInUse } from '../engine.ts';
import type { Member } from './connected-engine.ts';

/**
 * Remembers which engine has which lab and node. The names of labs are unique over all engines: if two have a lab of the same name, only that of
 * the first one counts.
 */
export class LabPlaces {
  readonly #labs = new Map<string, Member>();
  readonly #nodes = new Map<string, Member>();

  /** @param namesPlaces whether nodes and networks get the name of their place */
  constructor(private readonly namesPlaces: () => boolean) {}

  ofLab(lab: string): Member | undefined {
    return this.#labs.get(lab);
  }

  ofNode(id: string): Member | undefined {
    return this.#nodes.get(id);
  }

  /** Takes over what one engine has of one lab. */
  keepLab(member: Member, lab: string, found: Found, askedAt: number): Found {
    if (found.missing.length > 0) return found;
    if (found.nodes.length + found.networks.length === 0) this.#labs.delete(lab);
    else if (!this.#claim(member, lab)) return { nodes: [], networks: [], missing: [] };
    const others = <T extends { readonly lab: string }>(all: readonly T[]) => all.filter((one) => one.lab !== lab);
    const { nodes, networks } = member.last;
    this.#keep(
      member,
      { nodes: [...others(nodes), ...found.nodes], networks: [...others(networks), ...found.networks], missing: [] },
      askedAt,
    );
    return this.#named(member, found);
  }

  /** Takes over everything that one engine has. If it does not respond, returns what it last had, as unreachable. */
  keepAll(member: Member, found: Found, askedAt: number): Found {
    const isAway = found.missing.length > 0;
    const all = isAway ? member.last : found;
    const names = new Set([...all.nodes, ...all.networks].map(({ lab }) => lab));
    for (const [lab, owner] of this.#labs) if (owner === member && !names.has(lab)) this.#labs.delete(lab);
    member.hidden = [...names].filter((lab) => !this.#claim(member, lab));
    const isOurs = ({ lab }: { readonly lab: string }) => !member.hidden.includes(lab);
    const ours = { nodes: all.nodes.filter(isOurs), networks: all.networks.filter(isOurs), missing: [] };
    if (!isAway) this.#keep(member, ours, askedAt);
    const nodes = isAway ? ours.nodes.map((node) => ({ ...node, state: 'unreachable' as const })) : ours.nodes;
    return this.#named(member, { ...ours, nodes });
  }

  keepNode(member: Member, node: FoundNode, askedAt: number): FoundNode {
    if (member.last.nodes.every(({ id }) => id !== node.id))
      this.#keep(member, { ...member.last, nodes: [...member.last.nodes, node] }, askedAt);
    return this.#namedNode(member, node);
  }

  /** False for an event about a lab that does not count, because another engine has one of that name. */
  keepEvent(member: Member, event: EngineEvent): boolean {
    if (!this.#claim(member, event.lab)) return false;
    if (event.kind === 'node') this.#nodes.set(event.id, member);
    if (event.action === 'destroy') {
      this.#nodes.delete(event.id);
      const isLeft = ({ id }: { readonly id: string }) => id !== event.id;
      const { nodes, networks } = member.last;
      this.#keep(member, { nodes: nodes.filter(isLeft), networks: networks.filter(isLeft), missing: [] }, Date.now());
    }
    return true;
  }

  /** Whether this engine has the lab of that name. Assigns the lab to it if no engine has it. */
  #claim(member: Member, lab: string): boolean {
    const owner = this.#labs.get(lab) ?? member;
    this.#labs.set(lab, owner);
    return owner === member;
  }

  #keep(member: Member, found: Found, askedAt: number): void {
    member.keep(found, askedAt);
    for (const { id } of found.nodes) this.#nodes.set(id, member);
  }

  #named(member: Member, found: Found): Found {
    return {
      ...found,
      nodes: found.nodes.map((node) => this.#namedNode(member, node)),
      networks: found.networks.map((network) => ({ ...network, ...this.#place(member) })),
    };
  }

  #namedNode = (member: Member, node: FoundNode): FoundNode => ({ ...node, ...this.#place(member) });

  #place({ place, isReady, engine }: Member): { readonly place?: PlaceInUse } {
    if (place === null || !this.namesPlaces()) return {};
    return { place: { name: place.name, cli: isReady ? engine.traits.cli : null } };
  }
}
