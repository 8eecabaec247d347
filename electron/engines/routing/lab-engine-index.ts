import type { EngineEvent, FoundResources, FoundNode, TargetInUse } from '../found-resources.ts';
import type { ConnectedEngine } from './connected-engine.ts';

/**
 * An index of which engine has which lab and node. Lab names are unique across engines: if two have a lab of the same
 * name, the first to report it owns the name, and the other's lab is hidden.
 */
export class LabEngineIndex {
  readonly #enginesByLab = new Map<string, ConnectedEngine>();
  readonly #enginesByNodeId = new Map<string, ConnectedEngine>();

  /**
   * @param shouldAnnotate whether to annotate nodes and networks with their engine target, as is done while several
   *   engines are in use
   */
  constructor(private readonly shouldAnnotate: () => boolean) {}

  findByLab(lab: string): ConnectedEngine | undefined {
    return this.#enginesByLab.get(lab);
  }

  findByNode(id: string): ConnectedEngine | undefined {
    return this.#enginesByNodeId.get(id);
  }

  /**
   * Records one engine's listing of one lab, and returns it annotated with the engine target. Returns an empty listing
   * if another engine owns that name.
   */
  recordLab(connected: ConnectedEngine, lab: string, found: FoundResources, requestedAt: number): FoundResources {
    if (found.missing.length > 0) return found;
    if (found.nodes.length + found.networks.length === 0) this.#enginesByLab.delete(lab);
    else if (!this.#claim(connected, lab)) return { nodes: [], networks: [], missing: [] };
    const ofOtherLabs = <T extends { readonly lab: string }>(items: readonly T[]) =>
      items.filter((item) => item.lab !== lab);
    const { nodes, networks } = connected.lastListing;
    this.#record(
      connected,
      {
        nodes: [...ofOtherLabs(nodes), ...found.nodes],
        networks: [...ofOtherLabs(networks), ...found.networks],
        missing: [],
      },
      requestedAt,
    );
    return this.#annotate(connected, found);
  }

  /**
   * Records one engine's full listing, and returns it annotated and without hidden labs. If the engine is unresponsive,
   * returns its last listing with the nodes marked unreachable.
   */
  recordAll(connected: ConnectedEngine, found: FoundResources, requestedAt: number): FoundResources {
    const isUnreachable = found.missing.length > 0;
    const listing = isUnreachable ? connected.lastListing : found;
    const labNames = new Set([...listing.nodes, ...listing.networks].map(({ lab }) => lab));
    for (const [lab, owner] of this.#enginesByLab)
      if (owner === connected && !labNames.has(lab)) this.#enginesByLab.delete(lab);
    connected.hiddenLabs = [...labNames].filter((lab) => !this.#claim(connected, lab));
    const isVisible = ({ lab }: { readonly lab: string }) => !connected.hiddenLabs.includes(lab);
    const visible = {
      nodes: listing.nodes.filter(isVisible),
      networks: listing.networks.filter(isVisible),
      missing: [],
    };
    if (!isUnreachable) this.#record(connected, visible, requestedAt, /* isFullListing */ true);
    const nodes = isUnreachable
      ? visible.nodes.map((node) => ({ ...node, state: 'unreachable' as const }))
      : visible.nodes;
    return this.#annotate(connected, { ...visible, nodes });
  }

  recordNode(connected: ConnectedEngine, node: FoundNode, requestedAt: number): FoundNode {
    if (connected.lastListing.nodes.every(({ id }) => id !== node.id))
      this.#record(connected, { ...connected.lastListing, nodes: [...connected.lastListing.nodes, node] }, requestedAt);
    return this.#annotateNode(connected, node);
  }

  /** Records an event. Returns false if it concerns a hidden lab, and so must be dropped. */
  recordEvent(connected: ConnectedEngine, event: EngineEvent): boolean {
    if (!this.#claim(connected, event.lab)) return false;
    if (event.kind === 'node') this.#enginesByNodeId.set(event.id, connected);
    if (event.action === 'destroy') {
      this.#enginesByNodeId.delete(event.id);
      const remains = ({ id }: { readonly id: string }) => id !== event.id;
      const { nodes, networks } = connected.lastListing;
      this.#record(
        connected,
        { nodes: nodes.filter(remains), networks: networks.filter(remains), missing: [] },
        Date.now(),
      );
    }
    return true;
  }

  /** Assigns an unowned lab name to this engine, and returns whether the engine owns the name. */
  #claim(connected: ConnectedEngine, lab: string): boolean {
    const owner = this.#enginesByLab.get(lab) ?? connected;
    this.#enginesByLab.set(lab, owner);
    return owner === connected;
  }

  #record(connected: ConnectedEngine, found: FoundResources, requestedAt: number, isFullListing = false): void {
    connected.updateListing(found, requestedAt, isFullListing);
    for (const { id } of found.nodes) this.#enginesByNodeId.set(id, connected);
  }

  #annotate(connected: ConnectedEngine, found: FoundResources): FoundResources {
    return {
      ...found,
      nodes: found.nodes.map((node) => this.#annotateNode(connected, node)),
      networks: found.networks.map((network) => ({ ...network, ...this.#getTargetField(connected) })),
    };
  }

  #annotateNode = (connected: ConnectedEngine, node: FoundNode): FoundNode => ({
    ...node,
    ...this.#getTargetField(connected),
  });

  #getTargetField({ target, isReady, engine }: ConnectedEngine): { readonly place?: TargetInUse } {
    if (target === null || !this.shouldAnnotate()) return {};
    return { place: { name: target.name, cli: isReady ? engine.traits.cli : null } };
  }
}
