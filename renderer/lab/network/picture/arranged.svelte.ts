import { untrack } from 'svelte';
import type { Diagram } from './diagram.ts';
import type { Elk } from './elk.ts';
import { layoutOf, planOf, type Picture, type Plan } from './layout.ts';

interface Wanted {
  readonly diagram: Diagram;
  readonly plan: Plan;
  /** The plan as a text. Diagrams with the same key have the same layout. */
  readonly key: string;
  /** The same for the part that ELK arranges. */
  readonly graphKey: string;
}

/**
 * The picture of a changing diagram. ELK is only asked if a connected box or a line has changed its size, has come or
 * has gone.
 */
export class Arranged {
  readonly #wanted: Wanted | null;
  /** ELK's last result, with the newest diagram that it fits. */
  #done = $state.raw<{ readonly of: Wanted; readonly graph: Plan['graph'] } | null>(null);
  #failure = $state.raw<string | null>(null);
  #next: Wanted | null = null;
  #isAsking = false;
  readonly #key = $derived(this.#done?.of.key);
  readonly #layout = $derived(
    this.#key === undefined ? null : untrack(() => this.#done && layoutOf(this.#done.of.plan, this.#done.graph)),
  );
  /** The previous picture stays until the next one is arranged. Null before the first one. */
  readonly picture: Picture | null = $derived(
    this.#layout && this.#done && { diagram: this.#done.of.diagram, layout: this.#layout },
  );

  constructor(
    private readonly elk: Pick<Elk, 'layout'>,
    diagramOf: () => Diagram | null,
  ) {
    this.#wanted = $derived.by(() => {
      const diagram = diagramOf();
      if (diagram === null) return null;
      const plan = planOf(diagram);
      const graphKey = JSON.stringify(plan.graph);
      return { diagram, plan, graphKey, key: graphKey + JSON.stringify([plan.alone, plan.turned]) };
    });
  }

  /** Why there is no picture of the current diagram. */
  get failure(): string | null {
    return this.#failure;
  }

  retry(): void {
    this.#failure = null;
  }

  /** For an effect. */
  readonly follow = (): (() => void) => {
    this.#next = this.#failure === null ? this.#wanted : null;
    if (this.#wanted === null) this.#done = null;
    if (!this.#isAsking) untrack(() => void this.#arrange());
    return () => (this.#next = null);
  };

  /** Of the diagrams that come while ELK works, only the last one is arranged. */
  async #arrange(): Promise<void> {
    this.#isAsking = true;
    try {
      for (let of = this.#next; of !== null && of !== this.#done?.of; of = this.#next) {
        const known = of.graphKey === this.#done?.of.graphKey ? this.#done.graph : null;
        const isEmpty = of.plan.graph.children?.length === 0;
        const graph = known ?? (isEmpty ? of.plan.graph : await this.elk.layout(of.plan.graph));
        if (this.#next !== null) this.#done = { of, graph };
      }
    } catch (error) {
      this.#failure = error instanceof Error ? error.message : String(error);
      this.#done = null;
    } finally {
      this.#isAsking = false;
    }
  }
}
