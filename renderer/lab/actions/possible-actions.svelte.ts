import type { LabState } from '../lab-state.svelte.ts';

/** The delay before querying after an event, because one change causes several events in quick succession. */
const debounceMs = 200;
/** Takes the place of a node's name for the actions on the whole lab. */
const labWideKey = '';

/**
 * Tracks which of the recipe's actions can be started at present, so that menus offer only those. The backend works
 * this out from the actions' plans.
 */
export class PossibleActions {
  /** The ids of the possible actions, by node name or `labWideKey`. */
  #actionIdsByNode = $state.raw<Readonly<Record<string, readonly string[]>>>({});
  // Derived separately, so that `watch` does not rerun for each of the several views that arrive per second.
  readonly #canStartActions = $derived.by(
    () => this.lab.liveView?.runId === null && (this.lab.recipe?.actions ?? []).length > 0,
  );
  readonly #eventCount = $derived.by(() => this.lab.events.length);

  constructor(private readonly lab: LabState) {}

  /**
   * Whether an action is possible. Returns true while that is unknown: if an impossible action is started, the backend
   * refuses it and says why.
   */
  isPossible(action: string, node: string | null): boolean {
    return this.#actionIdsByNode[node ?? labWideKey]?.includes(action) ?? true;
  }

  /** Queries the actions of the lab and of the selected node, and again after each event. Call it in an `$effect`. */
  readonly watch = (): (() => void) | undefined => {
    const { selectedNode } = this.lab;
    if (!this.#canStartActions) return undefined;
    const aborter = new AbortController();
    // Reading the number of events makes the effect rerun after each event.
    const delayMs = this.#eventCount === 0 ? 0 : debounceMs;
    const timer = setTimeout(() => {
      void this.#fetch(null, aborter.signal);
      if (selectedNode !== null) void this.#fetch(selectedNode, aborter.signal);
    }, delayMs);
    return () => {
      clearTimeout(timer);
      aborter.abort();
    };
  };

  async #fetch(node: string | null, signal: AbortSignal): Promise<void> {
    const { client, name } = this.lab;
    const input = { lab: name, ...(node === null ? {} : { node }) };
    // If the call fails, drop the entry, so that `isPossible` treats the actions as unknown.
    const ids = await client.call('lab.possibleActions', input).catch(() => null);
    if (signal.aborted) return;
    const updatedKey = node ?? labWideKey;
    const otherEntries = Object.entries(this.#actionIdsByNode).filter(([key]) => key !== updatedKey);
    this.#actionIdsByNode = Object.fromEntries(ids === null ? otherEntries : [...otherEntries, [updatedKey, ids]]);
  }
}
