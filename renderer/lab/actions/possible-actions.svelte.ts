import type { LabState } from '../lab-state.svelte.ts';

/** Milliseconds. Events of one change come shortly after each other. */
const pause = 200;

/** Which actions can be started now. The backend knows this from their plans. */
export class PossibleActions {
  /** Ids by node. Those for the whole lab have an empty name. */
  #known = $state.raw<Readonly<Record<string, readonly string[]>>>({});
  // Values of their own, because there is a new view several times a second.
  readonly #canStart = $derived.by(() => this.lab.live?.runId === null && (this.lab.recipe?.actions ?? []).length > 0);
  readonly #changes = $derived.by(() => this.lab.events.length);

  constructor(private readonly lab: LabState) {}

  /** True while this is not known: if such an action is started, the backend refuses it and says why. */
  has(action: string, node: string | null): boolean {
    return this.#known[node ?? '']?.includes(action) ?? true;
  }

  /** Asks for the whole lab and the selected node, and again after each change. For an effect. */
  readonly watch = (): (() => void) | undefined => {
    const { node } = this.lab;
    if (!this.#canStart) return undefined;
    const ended = new AbortController();
    const timer = setTimeout(
      () => {
        void this.#ask(null, ended.signal);
        if (node !== null) void this.#ask(node, ended.signal);
      },
      this.#changes === 0 ? 0 : pause,
    );
    return () => {
      clearTimeout(timer);
      ended.abort();
    };
  };

  async #ask(node: string | null, signal: AbortSignal): Promise<void> {
    const { client, name } = this.lab;
    const input = { lab: name, ...(node === null ? {} : { node }) };
    // Without an answer this is not known any more, see `has`.
    const ids = await client.call('lab.possibleActions', input).catch(() => null);
    if (signal.aborted) return;
    const others = Object.entries(this.#known).filter(([key]) => key !== (node ?? ''));
    this.#known = Object.fromEntries(ids === null ? others : [...others, [node ?? '', ids]]);
  }
}
