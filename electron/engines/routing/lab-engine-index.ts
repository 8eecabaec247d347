import type { EngineEvent, FoundResources, FoundNode, TargetInUse } from '../found-resources.ts';
import type { ConnectedEngine } from './connected-engine.ts';

/**
 * An index of which engine has which lab and node, fed by the engines' listings and events. A listing is the nodes and
 * networks that an engine reports. Its `missing` field is non-empty if the engine did not respond.
 * Lab names are unique across engines: if two have a lab of the same name, the first to report it owns the name, and
 * the other's lab is hidden.
 * To annotate a node or network is to add its engine target, as the field `place`. Throughout, `requestedAt` is the
 * time at which the engine was queried.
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
  recordLab(connected: ConnectedEngine, lab: string, resources: FoundResources, requestedAt: number): FoundResources {
    const isUnreachable = resources.missing.length > 0;
    if (isUnreachable) return resources;
    const isLabGone = resources.nodes.length + resources.networks.length === 0;
    if (isLabGone) this.#enginesByLab.delete(lab);
    else if (!this.#claim(connected, lab)) return { nodes: [], networks: [], missing: [] };
    const ofOtherLabs = <T extends { readonly lab: string }>(items: readonly T[]) =>
      items.filter((item) => item.lab !== lab);
    const { nodes, networks } = connected.lastListing;
    this.#record(
      connected,
      {
        nodes: [...ofOtherLabs(nodes), ...resources.nodes],
        networks: [...ofOtherLabs(networks), ...resources.networks],
        missing: [],
      },
      requestedAt,
    );
    return this.#annotate(connected, resources);
  }

  /**
   * Records one engine's full listing, and returns it annotated and without hidden labs. If the engine is unresponsive,
   * returns its last listing with the nodes marked unreachable.
   */
  recordAll(connected: ConnectedEngine, resources: FoundResources, requestedAt: number): FoundResources {
    const isUnreachable = resources.missing.length > 0;
    const listing = isUnreachable ? connected.lastListing : resources;
    const labNames = new Set([...listing.nodes, ...listing.networks].map(({ lab }) => lab));
    // Release the names of labs that this engine no longer has.
    for (const [lab, owner] of this.#enginesByLab)
      if (owner === connected && !labNames.has(lab)) this.#enginesByLab.delete(lab);
    // Claim the name of each listed lab. A lab whose name another engine owns is hidden.
    const hiddenLabs: string[] = [];
    for (const lab of labNames) if (!this.#claim(connected, lab)) hiddenLabs.push(lab);
    connected.hiddenLabs = hiddenLabs;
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

  /** Adds a node to the engine's last listing unless it is already there, and returns the node annotated. */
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

  #record(connected: ConnectedEngine, resources: FoundResources, requestedAt: number, isFullListing = false): void {
    connected.updateListing(resources, requestedAt, isFullListing);
    for (const { id } of resources.nodes) this.#enginesByNodeId.set(id, connected);
  }

  #annotate(connected: ConnectedEngine, resources: FoundResources): FoundResources {
    return {
      ...resources,
      nodes: resources.nodes.map((node) => this.#annotateNode(connected, node)),
      networks: resources.networks.map((network) => ({ ...network, ...this.#getTargetField(connected) })),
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
