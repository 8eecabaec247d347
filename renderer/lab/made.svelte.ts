import { toWireError, type WireError } from '../../shared/errors.ts';
import type { LabDocument } from '../../shared/model/recipe.ts';
import type { FollowUp } from '../../shared/model/request.ts';
import type { LabState } from './lab-state.svelte.ts';

/**
 * How the lab was made, according to its labels and nodes. The backend is asked again after each run, and when a node
 * is added or removed.
 */
export class Made {
  #documents = $state.raw<readonly LabDocument[]>([]);
  #followUps = $state.raw<readonly FollowUp[]>([]);
  #error = $state.raw<WireError | null>(null);

  constructor(private readonly lab: LabState) {}

  /** The files it was made from. Empty until the backend responds. */
  get documents(): readonly LabDocument[] {
    return this.#documents;
  }
  /** The actions planned after its deploy. Empty until the backend responds. */
  get followUps(): readonly FollowUp[] {
    return this.#followUps;
  }
  /** Why these actions are unknown. */
  get error(): WireError | null {
    return this.#error;
  }
  /** Some of these actions are neither done nor skipped. */
  get isOpen(): boolean {
    return this.#followUps.some(({ state }) => state !== 'done' && state !== 'left');
  }
  /** It is unclear where to continue, so the user has to choose. */
  get asks(): boolean {
    return this.#followUps.some(({ state }) => state === 'begun' || state === 'unknown');
  }

  /** Keeps it up to date. Call it while a component is created. */
  readonly follow = (): void => {
    // A text, so that new views with the same nodes change nothing.
    const nodes = $derived(this.lab.live?.nodes.map(({ name }) => name).join(' ') ?? null);
    const free = $derived(this.lab.live?.runId === null);
    const hasDocuments = $derived(this.lab.recipe?.documents !== undefined);
    const hasNext = $derived((this.lab.live?.request.then?.length ?? 0) > 0);
    $effect(() => {
      if (nodes === null || !hasDocuments) return;
      let current = true;
      this.lab.client.call('lab.documents', { lab: this.lab.name }).then(
        ({ documents }) => current && (this.#documents = documents),
        () => current && (this.#documents = []),
      );
      return () => (current = false);
    });
    $effect(() => {
      if (nodes === null || !free || !hasNext) return;
      let current = true;
      this.lab.client.call('lab.followUps', { lab: this.lab.name }).then(
        (actions) => {
          if (!current) return;
          this.#followUps = actions;
          this.#error = null;
        },
        (thrown: unknown) => current && (this.#error = toWireError(thrown)),
      );
      return () => (current = false);
    });
  };
}
