import type { EngineEvent, FoundResources, FoundNode, TargetInUse } from '../found-resources.ts';
import type { ConnectedEngine } from './connected-engine.ts';

/**
 * An index of which engine has which lab and node, fed by the engines' events and listings (the nodes and networks that
 * an engine reports).
 * Lab names are unique across engines. If two engines have a lab of the same name, the first to report it owns the
 * name, and the other's lab is hidden.
 */
export class LabEngineIndex {
  readonly #enginesByLab = new Map<string, ConnectedEngine>();
  readonly #enginesByNodeId = new Map<string, ConnectedEngine>();

  /**
   * @param shouldAddTarget whether returned nodes and networks name their engine target, which they do while several
   *   engines are in use
   */
  constructor(private readonly shouldAddTarget: () => boolean) {}

  findByLab(lab: string): ConnectedEngine | undefined {
    return this.#enginesByLab.get(lab);
  }

  findByNode(id: string): ConnectedEngine | undefined {
    return this.#enginesByNodeId.get(id);
  }

  /**
   * Records one engine's listing of one lab, and returns it with the engine target added. Returns an empty listing if
   * another engine owns the lab's name. The listing of an unreachable engine is returned unchanged.
   */
  recordLab(connectedEngine: ConnectedEngine, lab: string, listing: FoundResources, queriedAt: number): FoundResources {
    if (isFromUnreachableEngine(listing)) return listing;
    const isLabGone = listing.nodes.length + listing.networks.length === 0;
    if (isLabGone) this.#enginesByLab.delete(lab);
    else if (!this.#tryClaimLabName(connectedEngine, lab)) return { nodes: [], networks: [], listingErrors: [] };
    const ofOtherLabs = <T extends { readonly lab: string }>(items: readonly T[]) =>
      items.filter((item) => item.lab !== lab);
    const { nodes, networks } = connectedEngine.lastListing;
    this.#storeListing(
      connectedEngine,
      {
        nodes: [...ofOtherLabs(nodes), ...listing.nodes],
        networks: [...ofOtherLabs(networks), ...listing.networks],
        listingErrors: [],
      },
      queriedAt,
    );
    return this.#addTargetToListing(connectedEngine, listing);
  }

  /**
   * Records one engine's full listing, and returns it with the engine target added and without hidden labs. If the
   * engine is unreachable, returns its last listing with the nodes marked unreachable.
   */
  recordAll(connectedEngine: ConnectedEngine, listing: FoundResources, queriedAt: number): FoundResources {
    const isUnreachable = isFromUnreachableEngine(listing);
    const newestListing = isUnreachable ? connectedEngine.lastListing : listing;
    const labNames = new Set([...newestListing.nodes, ...newestListing.networks].map(({ lab }) => lab));
    // Release the names of labs that this engine no longer has.
    for (const [lab, owner] of this.#enginesByLab)
      if (owner === connectedEngine && !labNames.has(lab)) this.#enginesByLab.delete(lab);
    // Claim the name of each listed lab. A lab whose name another engine owns is hidden.
    const hiddenLabs: string[] = [];
    for (const lab of labNames) if (!this.#tryClaimLabName(connectedEngine, lab)) hiddenLabs.push(lab);
    connectedEngine.hiddenLabs = hiddenLabs;
    const isVisible = ({ lab }: { readonly lab: string }) => !connectedEngine.hiddenLabs.includes(lab);
    const visibleListing = {
      nodes: newestListing.nodes.filter(isVisible),
      networks: newestListing.networks.filter(isVisible),
      listingErrors: [],
    };
    if (!isUnreachable) this.#storeListing(connectedEngine, visibleListing, queriedAt, /* isFullListing */ true);
    const nodes = isUnreachable
      ? visibleListing.nodes.map((node) => ({ ...node, state: 'unreachable' as const }))
      : visibleListing.nodes;
    return this.#addTargetToListing(connectedEngine, { ...visibleListing, nodes });
  }

  /**
   * Adds a node to the engine's last listing unless it is already there, and returns the node with its engine target.
   */
  recordNode(connectedEngine: ConnectedEngine, node: FoundNode, queriedAt: number): FoundNode {
    if (connectedEngine.lastListing.nodes.every(({ id }) => id !== node.id))
      this.#storeListing(
        connectedEngine,
        { ...connectedEngine.lastListing, nodes: [...connectedEngine.lastListing.nodes, node] },
        queriedAt,
      );
    return this.#addTargetToNode(connectedEngine, node);
  }

  /** Records an event. Returns false if it concerns a hidden lab, and so must be dropped. */
  recordEvent(connectedEngine: ConnectedEngine, event: EngineEvent): boolean {
    if (!this.#tryClaimLabName(connectedEngine, event.lab)) return false;
    if (event.kind === 'node') this.#enginesByNodeId.set(event.id, connectedEngine);
    if (event.action === 'destroy') {
      this.#enginesByNodeId.delete(event.id);
      const isNotDestroyed = ({ id }: { readonly id: string }) => id !== event.id;
      const { nodes, networks } = connectedEngine.lastListing;
      this.#storeListing(
        connectedEngine,
        { nodes: nodes.filter(isNotDestroyed), networks: networks.filter(isNotDestroyed), listingErrors: [] },
        Date.now(),
      );
    }
    return true;
  }

  /** Gives a lab name to this engine unless the name has an owner, and returns whether this engine owns it. */
  #tryClaimLabName(connectedEngine: ConnectedEngine, lab: string): boolean {
    const owner = this.#enginesByLab.get(lab) ?? connectedEngine;
    this.#enginesByLab.set(lab, owner);
    return owner === connectedEngine;
  }

  #storeListing(
    connectedEngine: ConnectedEngine,
    listing: FoundResources,
    queriedAt: number,
    isFullListing = false,
  ): void {
    connectedEngine.updateListing(listing, queriedAt, isFullListing);
    for (const { id } of listing.nodes) this.#enginesByNodeId.set(id, connectedEngine);
  }

  #addTargetToListing(connectedEngine: ConnectedEngine, listing: FoundResources): FoundResources {
    return {
      ...listing,
      nodes: listing.nodes.map((node) => this.#addTargetToNode(connectedEngine, node)),
      networks: listing.networks.map((network) => ({ ...network, ...this.#getTargetField(connectedEngine) })),
    };
  }

  #addTargetToNode = (connectedEngine: ConnectedEngine, node: FoundNode): FoundNode => ({
    ...node,
    ...this.#getTargetField(connectedEngine),
  });

  #getTargetField({ target, isReady, engine }: ConnectedEngine): { readonly place?: TargetInUse } {
    if (target === null || !this.shouldAddTarget()) return {};
    return { place: { name: target.name, cli: isReady ? engine.traits.cli : null } };
  }
}

/** A listing's `listingErrors` holds a reason for each engine that could not be queried. */
function isFromUnreachableEngine({ listingErrors }: FoundResources): boolean {
  return listingErrors.length > 0;
}
