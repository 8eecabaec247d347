import type { BackendClient } from '../../../../shared/rpc/client.ts';
import type { Walkthrough } from '../../../../shared/walkthrough/walkthrough.ts';
import {
  resolveFindVariables,
  listFindVariablesIntroduced,
  listFindVariablesUsed,
  substituteFoundNodes,
  type FoundNodes,
} from '../checks/found-nodes.ts';

/**
 * Resolves a walkthrough's `find` variables, such as `$leader`, to nodes of its lab, and provides the walkthrough with
 * those nodes filled in.
 */
export class StepNodes {
  #written: Walkthrough;
  #found: FoundNodes;
  #walkthrough: Walkthrough | null = null;

  constructor(
    private readonly deps: { readonly client: Pick<BackendClient, 'subscribe'>; readonly lab: string },
    written: Walkthrough,
    found: Readonly<Record<string, string>> = {},
  ) {
    this.#written = written;
    this.#found = new Map(Object.entries(found));
  }

  /** The walkthrough as in its file, with the variables unresolved. */
  get unresolvedWalkthrough(): Walkthrough {
    return this.#written;
  }

  set unresolvedWalkthrough(walkthrough: Walkthrough) {
    this.#written = walkthrough;
    this.#walkthrough = null;
  }

  get walkthrough(): Walkthrough {
    const { steps } = this.#written;
    return (this.#walkthrough ??= {
      ...this.#written,
      steps: steps.map((step) => substituteFoundNodes(step, this.#found)),
    });
  }

  get resolvedNodes(): Record<string, string> {
    return Object.fromEntries(this.#found);
  }

  /** Whether a step uses a variable that has not been resolved. */
  hasUnresolvedVariables(step: number): boolean {
    return listFindVariablesUsed(this.#written, step).some((name) => !this.#found.has(name));
  }

  /**
   * Resolves the variables that a step uses.
   * @throws LabError 'step/timeout' with the last reason why no node matched, or 'cancelled'
   */
  async resolve(step: number, signal: AbortSignal): Promise<void> {
    const resolved = await resolveFindVariables(this.#written, step, this.#found, { ...this.deps, signal });
    if (!signal.aborted) this.#set(new Map([...resolved, ...this.#found]));
  }

  /**
   * Forgets the variables that this step and later ones introduce, because the lab has been restored to the state
   * before them.
   */
  forgetFrom(step: number): void {
    const later = this.#written.steps.flatMap((_, index) =>
      index < step ? [] : listFindVariablesIntroduced(this.#written, index),
    );
    this.#set(new Map([...this.#found].filter(([name]) => !later.includes(name))));
  }

  #set(found: FoundNodes): void {
    this.#found = found;
    this.#walkthrough = null;
  }
}
