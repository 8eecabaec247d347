import { untrack } from 'svelte';
import type { NetworkDiagram } from './diagram.ts';
import type { ElkWorker } from './elk.ts';
import { buildDiagramLayout, buildDiagramLayoutInput, type LaidOutDiagram, type DiagramLayoutInput } from './layout.ts';

/** A diagram to be laid out. */
interface LayoutRequest {
  readonly diagram: NetworkDiagram;
  readonly input: DiagramLayoutInput;
  /** The serialised `input`. Diagrams with the same input have the same layout. */
  readonly inputKey: string;
  /** The serialised `input.graph`, which is the part that ELK lays out. */
  readonly graphKey: string;
}

/**
 * Keeps the layout of the Network view's diagram up to date as the diagram changes. A layout is computed in two steps
 * from the diagram's *input*, which has its boxes and lines, but not their status:
 * 1. The layout engine ELK asynchronously lays out `input.graph`: the connected boxes (switches and routers) and their
 *    lines.
 * 2. `buildDiagramLayout` adds the unconnected boxes.
 * A step is skipped if its part of the input is unchanged, e.g. if only a status has changed.
 */
export class DiagramLayoutState {
  /** The request for the diagram as it is now, or null if there is no diagram. Reactive. */
  readonly #currentRequest: LayoutRequest | null;
  /** The result of step 1: the graph that ELK laid out last, and the newest request for which that graph is valid. */
  #elkResult = $state.raw<{ readonly request: LayoutRequest; readonly graph: DiagramLayoutInput['graph'] } | null>(
    null,
  );
  #errorMessage = $state.raw<string | null>(null);
  /**
   * What `#layOutWantedRequest` works towards. It is `#currentRequest`, except that it is null after a failure and once
   * the view is closed, which stops the work.
   */
  #wantedRequest: LayoutRequest | null = null;
  #isRunning = false;
  readonly #laidOutInputKey = $derived(this.#elkResult?.request.inputKey);
  // Step 2. `#elkResult` changes with every new diagram, so it is read with `untrack`, and the layout is only rebuilt
  // when the key changes.
  readonly #layout = $derived(
    this.#laidOutInputKey === undefined
      ? null
      : untrack(() => this.#elkResult && buildDiagramLayout(this.#elkResult.request.input, this.#elkResult.graph)),
  );
  /** The diagram with its layout. The previous picture stays until the next one is ready. Null before the first one. */
  readonly picture: LaidOutDiagram | null = $derived(
    this.#layout === null || this.#elkResult === null
      ? null
      : { diagram: this.#elkResult.request.diagram, layout: this.#layout },
  );

  constructor(
    private readonly elk: Pick<ElkWorker, 'layout'>,
    getDiagram: () => NetworkDiagram | null,
  ) {
    this.#currentRequest = $derived.by(() => {
      const diagram = getDiagram();
      if (diagram === null) return null;
      const input = buildDiagramLayoutInput(diagram);
      const graphKey = JSON.stringify(input.graph);
      return {
        diagram,
        input,
        graphKey,
        inputKey: graphKey + JSON.stringify([input.unconnectedBoxes, input.reversedLineIds]),
      };
    });
  }

  /** Why the current diagram could not be laid out, or null. */
  get failure(): string | null {
    return this.#errorMessage;
  }

  /** Clears the failure, which makes `trackDiagram` run again. */
  retry(): void {
    this.#errorMessage = null;
  }

  /**
   * Starts a layout whenever the diagram changes. Pass it to `$effect`. The returned cleanup ends the work when the
   * view is closed.
   */
  readonly trackDiagram = (): (() => void) => {
    this.#wantedRequest = this.#errorMessage === null ? this.#currentRequest : null;
    if (this.#currentRequest === null) this.#elkResult = null;
    // A running layout picks up the new request by itself. `untrack` keeps its result from triggering this effect
    // again.
    if (!this.#isRunning) untrack(() => void this.#layOutWantedRequest());
    return () => (this.#wantedRequest = null);
  };

  /** Lays out the wanted diagram. Of the diagrams that arrive while ELK is working, only the last is laid out next. */
  async #layOutWantedRequest(): Promise<void> {
    this.#isRunning = true;
    try {
      // `#wantedRequest` can change during the `await`. Repeat until the wanted request is laid out, or none is wanted.
      for (
        let request = this.#wantedRequest;
        request !== null && request !== this.#elkResult?.request;
        request = this.#wantedRequest
      ) {
        const reusableGraph = request.graphKey === this.#elkResult?.request.graphKey ? this.#elkResult.graph : null;
        const isEmpty = request.input.graph.children?.length === 0;
        const graph = reusableGraph ?? (isEmpty ? request.input.graph : await this.elk.layout(request.input.graph));
        // Discard the result if no diagram is wanted any more.
        if (this.#wantedRequest !== null) this.#elkResult = { request, graph };
      }
    } catch (error) {
      this.#errorMessage = error instanceof Error ? error.message : String(error);
      this.#elkResult = null;
    } finally {
      this.#isRunning = false;
    }
  }
}
