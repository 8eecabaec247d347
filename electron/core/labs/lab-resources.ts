import { noLinks } from '../../../shared/verdict/known-links.ts';
import type { LabRequest } from '../../../shared/model/request.ts';
import type { FoundResources, FoundNode } from '../../engines/found-resources.ts';
import { findLabRecipe, type Catalogue } from '../recipes/catalogue.ts';
import type { Recipe } from '../recipes/recipe.ts';
import { buildKnownLinks } from './found-links.ts';
import { readRequestOrGuess } from './lab-view.ts';

/** The containers and networks that the engine lists for one lab, and what their labels say about it. */
export class LabResources {
  /** The engine's latest listing. */
  listing: FoundResources = { nodes: [], networks: [], listingErrors: [] };
  /** The link faults that are in effect. */
  links = noLinks;
  /** The lab's recipe, or undefined if this backend does not know it. */
  recipe: Recipe | undefined;
  /** The nodes that disappeared from the listing although no run removed them. */
  #lostNodes: readonly FoundNode[] = [];
  /** The nodes that a run has removed, but that the engine still lists. */
  #removedByRun: readonly string[] = [];

  constructor(
    private readonly lab: string,
    private readonly recipes: Catalogue,
  ) {}

  /** Whether the lab has neither containers nor networks. */
  get isEmpty(): boolean {
    return this.listing.nodes.length + this.listing.networks.length === 0;
  }

  get hasLostNodes(): boolean {
    return this.#lostNodes.length > 0;
  }

  /** The listed nodes, followed by the lost ones. */
  get nodes(): readonly FoundNode[] {
    return this.hasLostNodes ? [...this.listing.nodes, ...this.#lostNodes] : this.listing.nodes;
  }

  /** The request that the lab was deployed with, read from its labels. */
  get request(): LabRequest {
    return readRequestOrGuess(this.lab, this.listing);
  }

  /**
   * Stores a new listing. With `keepsLostNodes`, a node that has disappeared from it stays in `nodes`, in the state
   * `gone`.
   */
  update(listing: FoundResources, { keepsLostNodes }: { readonly keepsLostNodes: boolean }): void {
    const listedNames = new Set(listing.nodes.map(({ node }) => node));
    const isLost = ({ node }: FoundNode) => !listedNames.has(node) && !this.#removedByRun.includes(node);
    const lostNodes = keepsLostNodes ? this.nodes.filter(isLost) : [];
    this.#removedByRun = this.#removedByRun.filter((node) => listedNames.has(node));
    this.#lostNodes = lostNodes.map((node) => ({ ...node, state: 'gone' as const, attachedNetworks: [] }));
    this.listing = listing;
    this.recipe = findLabRecipe(this.recipes, this.request, listing);
    this.links = buildKnownLinks(listing, this.recipe?.info.entryRole);
  }

  /** Notes the nodes that a run has removed, so that they do not count as lost when the listing catches up. */
  expectRemoval(nodes: readonly string[]): void {
    this.#removedByRun = nodes;
  }

  forgetLostNodes(): void {
    this.#lostNodes = [];
  }
}
