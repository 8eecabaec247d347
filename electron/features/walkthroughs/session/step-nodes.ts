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
  #unresolvedWalkthrough: Walkthrough;
  #nodesByVariable: FoundNodes;
  #cachedWalkthrough: Walkthrough | null = null;

  constructor(
    private readonly deps: { readonly client: Pick<BackendClient, 'subscribe'>; readonly lab: string },
    unresolvedWalkthrough: Walkthrough,
    nodesByVariable: Readonly<Record<string, string>> = {},
  ) {
    this.#unresolvedWalkthrough = unresolvedWalkthrough;
    this.#nodesByVariable = new Map(Object.entries(nodesByVariable));
  }

  /** The walkthrough as in its file, with the variables unresolved. */
  get unresolvedWalkthrough(): Walkthrough {
    return this.#unresolvedWalkthrough;
  }

  set unresolvedWalkthrough(walkthrough: Walkthrough) {
    this.#unresolvedWalkthrough = walkthrough;
    this.#cachedWalkthrough = null;
  }

  /** The walkthrough with the resolved variables replaced by their nodes. */
  get walkthrough(): Walkthrough {
    const { steps } = this.#unresolvedWalkthrough;
    return (this.#cachedWalkthrough ??= {
      ...this.#unresolvedWalkthrough,
      steps: steps.map((step) => substituteFoundNodes(step, this.#nodesByVariable)),
    });
  }

  get resolvedNodes(): Record<string, string> {
    return Object.fromEntries(this.#nodesByVariable);
  }

  /** Whether a step uses a variable that has not been resolved. */
  hasUnresolvedVariables(stepIndex: number): boolean {
    return listFindVariablesUsed(this.#unresolvedWalkthrough, stepIndex).some(
      (name) => !this.#nodesByVariable.has(name),
    );
  }

  /**
   * Resolves the variables that a step uses.
   * @throws LabError 'step/timeout' with the last reason why no node matched, or 'cancelled'
   */
  async resolve(stepIndex: number, signal: AbortSignal): Promise<void> {
    const newlyResolved = await resolveFindVariables(this.#unresolvedWalkthrough, stepIndex, this.#nodesByVariable, {
      ...this.deps,
      signal,
    });
    // A variable that already has a node keeps it.
    if (!signal.aborted) this.#setNodesByVariable(new Map([...newlyResolved, ...this.#nodesByVariable]));
  }

  /**
   * Forgets the variables that this step and later ones introduce, because the lab has been restored to the state
   * before them.
   */
  forgetFrom(stepIndex: number): void {
    const variablesToForget = this.#unresolvedWalkthrough.steps.flatMap((_, index) =>
      index < stepIndex ? [] : listFindVariablesIntroduced(this.#unresolvedWalkthrough, index),
    );
    this.#setNodesByVariable(new Map([...this.#nodesByVariable].filter(([name]) => !variablesToForget.includes(name))));
  }

  #setNodesByVariable(nodesByVariable: FoundNodes): void {
    this.#nodesByVariable = nodesByVariable;
    this.#cachedWalkthrough = null;
  }
}
