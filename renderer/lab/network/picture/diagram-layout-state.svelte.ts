import { untrack } from 'svelte';
import type { NetworkDiagram } from './diagram.ts';
import type { ElkWorker } from './elk.ts';
import { buildDiagramLayout, planDiagramLayout, type LaidOutDiagram, type DiagramLayoutPlan } from './layout.ts';

/** A diagram to be laid out. */
interface LayoutRequest {
  readonly diagram: NetworkDiagram;
  readonly plan: DiagramLayoutPlan;
  /** The serialised plan. Diagrams with the same key have the same layout. */
  readonly key: string;
  /** The serialised `plan.graph`, which is the part that ELK lays out. */
  readonly graphKey: string;
}

/**
 * Keeps the layout of the Network view's diagram up to date as the diagram changes.
 * Each diagram becomes a request with a plan, which is the input of the layout. The plan's graph, with the connected
 * boxes (switches and routers) and their lines, goes to the layout engine ELK. `buildDiagramLayout` then adds the
 * unconnected boxes to ELK's result. Both steps are skipped while their input is unchanged, as after a mere change of
 * status.
 */
export class DiagramLayoutState {
  readonly #currentRequest: LayoutRequest | null;
  /** The graph that ELK laid out last. `of` is the newest request for which that graph is valid. */
  #result = $state.raw<{ readonly of: LayoutRequest; readonly graph: DiagramLayoutPlan['graph'] } | null>(null);
  #failure = $state.raw<string | null>(null);
  #pendingRequest: LayoutRequest | null = null;
  #isRunning = false;
  readonly #resultKey = $derived(this.#result?.of.key);
  // Depend only on the key, so that a new diagram with the same key reuses the layout.
  readonly #layout = $derived(
    this.#resultKey === undefined
      ? null
      : untrack(() => this.#result && buildDiagramLayout(this.#result.of.plan, this.#result.graph)),
  );
  /** The diagram with its layout. The previous picture stays until the next one is ready. Null before the first one. */
  readonly picture: LaidOutDiagram | null = $derived(
    this.#layout && this.#result && { diagram: this.#result.of.diagram, layout: this.#layout },
  );

  constructor(
    private readonly elk: Pick<ElkWorker, 'layout'>,
    getDiagram: () => NetworkDiagram | null,
  ) {
    this.#currentRequest = $derived.by(() => {
      const diagram = getDiagram();
      if (diagram === null) return null;
      const plan = planDiagramLayout(diagram);
      const graphKey = JSON.stringify(plan.graph);
      return { diagram, plan, graphKey, key: graphKey + JSON.stringify([plan.unconnectedBoxes, plan.reversedLineIds]) };
    });
  }

  /** Why the current diagram could not be laid out, or null. */
  get failure(): string | null {
    return this.#failure;
  }

  /** Clears the failure, which makes `follow` run again. */
  retry(): void {
    this.#failure = null;
  }

  /** Starts a layout whenever the diagram changes. Call it in an `$effect`. */
  readonly follow = (): (() => void) => {
    this.#pendingRequest = this.#failure === null ? this.#currentRequest : null;
    if (this.#currentRequest === null) this.#result = null;
    if (!this.#isRunning) untrack(() => void this.#arrange());
    return () => (this.#pendingRequest = null);
  };

  /** Lays out the pending diagram. Of the diagrams that arrive while ELK is working, only the last is laid out next. */
  async #arrange(): Promise<void> {
    this.#isRunning = true;
    try {
      // `#pendingRequest` can change during the `await`. Repeat until the result belongs to it, or it is null.
      for (
        let request = this.#pendingRequest;
        request !== null && request !== this.#result?.of;
        request = this.#pendingRequest
      ) {
        const reusableGraph = request.graphKey === this.#result?.of.graphKey ? this.#result.graph : null;
        const isEmpty = request.plan.graph.children?.length === 0;
        const graph = reusableGraph ?? (isEmpty ? request.plan.graph : await this.elk.layout(request.plan.graph));
        // Discard the result if no diagram is wanted any more.
        if (this.#pendingRequest !== null) this.#result = { of: request, graph };
      }
    } catch (error) {
      this.#failure = error instanceof Error ? error.message : String(error);
      this.#result = null;
    } finally {
      this.#isRunning = false;
    }
  }
}
