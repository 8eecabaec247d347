import type { Client } from '../../../../shared/rpc/client.ts';
import type { Walkthrough } from '../../../../shared/walkthrough/walkthrough.ts';
import { findNodes, namesFoundAt, namesUsedAt, withNodes, type FoundNodes } from '../checks/found-nodes.ts';

/** A walkthrough in one lab, with the nodes that were found there in place of names such as `$leader`. */
export class StepNodes {
  #written: Walkthrough;
  #found: FoundNodes;
  #walkthrough: Walkthrough | null = null;

  constructor(
    private readonly deps: { readonly client: Pick<Client, 'subscribe'>; readonly lab: string },
    written: Walkthrough,
    found: Readonly<Record<string, string>> = {},
  ) {
    this.#written = written;
    this.#found = new Map(Object.entries(found));
  }

  /** As in its file. */
  get written(): Walkthrough {
    return this.#written;
  }

  set written(walkthrough: Walkthrough) {
    this.#written = walkthrough;
    this.#walkthrough = null;
  }

  get walkthrough(): Walkthrough {
    const { steps } = this.#written;
    return (this.#walkthrough ??= { ...this.#written, steps: steps.map((step) => withNodes(step, this.#found)) });
  }

  get found(): Record<string, string> {
    return Object.fromEntries(this.#found);
  }

  /** Whether a step has a name whose node is not known. */
  lacks(step: number): boolean {
    return namesUsedAt(this.#written, step).some((name) => !this.#found.has(name));
  }

  /** Looks up the names of a step. @throws LabError 'step/timeout' with what was last seen, 'cancelled' */
  async find(step: number, signal: AbortSignal): Promise<void> {
    const found = await findNodes(this.#written, step, this.#found, { ...this.deps, signal });
    if (!signal.aborted) this.#set(new Map([...found, ...this.#found]));
  }

  /**
   * Forgets the names that this step and later ones introduce, because the lab has returned to the time before them.
   */
  forgetFrom(step: number): void {
    const later = this.#written.steps.flatMap((_, index) => (index < step ? [] : namesFoundAt(this.#written, index)));
    this.#set(new Map([...this.#found].filter(([name]) => !later.includes(name))));
  }

  #set(found: FoundNodes): void {
    this.#found = found;
    this.#walkthrough = null;
  }
}
