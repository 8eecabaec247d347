import { toWireError, type WireError } from '../../shared/errors.ts';
import type { LabDocument } from '../../shared/model/recipe.ts';
import type { FollowUp } from '../../shared/model/request.ts';
import type { LabState } from './lab-state.svelte.ts';

/**
 * How the lab was created, according to its labels and nodes: its source files, and the follow-up actions that its
 * request planned for after the deploy. The side panel shows both. The backend is queried again after each run, and
 * when a node is added or removed.
 */
export class LabOrigin {
  #documents = $state.raw<readonly LabDocument[]>([]);
  #followUps = $state.raw<readonly FollowUp[]>([]);
  #error = $state.raw<WireError | null>(null);

  constructor(private readonly lab: LabState) {}

  /** The files that the lab was created from. Empty until the backend responds. */
  get documents(): readonly LabDocument[] {
    return this.#documents;
  }
  /** The actions planned for after the deploy, with their state. Empty until the backend responds. */
  get followUps(): readonly FollowUp[] {
    return this.#followUps;
  }
  /** The error that prevented reading the follow-up actions, or null. */
  get error(): WireError | null {
    return this.#error;
  }
  /** Whether any follow-up action is neither done nor skipped (`left`). */
  get hasPendingFollowUps(): boolean {
    return this.#followUps.some(({ state }) => state !== 'done' && state !== 'left');
  }
  /**
   * Whether a follow-up action was interrupted (`begun`) or has an unknown state, so that the user must choose where to
   * continue.
   */
  get needsUserChoice(): boolean {
    return this.#followUps.some(({ state }) => state === 'begun' || state === 'unknown');
  }

  /** Creates the effects that keep this object up to date. Call it during a component's initialisation. */
  readonly follow = (): void => {
    // Join the names into a string, so that a new view with the same nodes does not rerun the effects.
    const nodeNamesKey = $derived(this.lab.liveView?.nodes.map(({ name }) => name).join(' ') ?? null);
    const isIdle = $derived(this.lab.liveView?.runId === null);
    const hasDocuments = $derived(this.lab.recipe?.documents !== undefined);
    const hasFollowUps = $derived((this.lab.liveView?.request.then?.length ?? 0) > 0);
    $effect(() => {
      if (nodeNamesKey === null || !hasDocuments) return;
      let isCurrent = true;
      this.lab.client.call('lab.documents', { lab: this.lab.name }).then(
        ({ documents }) => {
          if (isCurrent) this.#documents = documents;
        },
        () => {
          if (isCurrent) this.#documents = [];
        },
      );
      return () => (isCurrent = false);
    });
    $effect(() => {
      if (nodeNamesKey === null || !isIdle || !hasFollowUps) return;
      let isCurrent = true;
      this.lab.client.call('lab.followUps', { lab: this.lab.name }).then(
        (actions) => {
          if (!isCurrent) return;
          this.#followUps = actions;
          this.#error = null;
        },
        (thrown: unknown) => {
          if (isCurrent) this.#error = toWireError(thrown);
        },
      );
      return () => (isCurrent = false);
    });
  };
}
