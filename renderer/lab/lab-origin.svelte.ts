import { toWireError, type WireError } from '../../shared/errors.ts';
import type { LabDocument } from '../../shared/model/recipe.ts';
import type { FollowUp } from '../../shared/model/request.ts';
import type { LabState } from './lab-state.svelte.ts';

/**
 * How the lab was created: its source files, and its follow-up actions. The side panel shows both. They are fetched
 * again when a node is added or removed, and the follow-up actions also after each run.
 */
export class LabOrigin {
  #documents = $state.raw<readonly LabDocument[]>([]);
  #followUps = $state.raw<readonly FollowUp[]>([]);
  #followUpsError = $state.raw<WireError | null>(null);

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
  get followUpsError(): WireError | null {
    return this.#followUpsError;
  }
  /** Whether any follow-up action is neither done nor skipped. The state `left` means skipped. */
  get hasPendingFollowUps(): boolean {
    return this.#followUps.some(({ state }) => state !== 'done' && state !== 'left');
  }
  /**
   * Whether a follow-up action has begun but was interrupted, or has an unknown state. The user must then choose where
   * to continue.
   */
  get needsUserChoice(): boolean {
    return this.#followUps.some(({ state }) => state === 'begun' || state === 'unknown');
  }

  /** Creates the effects that keep this object up to date. Call it during a component's initialisation. */
  readonly createEffects = (): void => {
    // Join the names into a string, so that a new view with the same nodes does not rerun the effects.
    const nodeNamesKey = $derived(this.lab.liveView?.nodes.map(({ name }) => name).join(' ') ?? null);
    const hasNoActiveRun = $derived(this.lab.liveView?.runId === null);
    const hasDocuments = $derived(this.lab.recipe?.documents !== undefined);
    const hasFollowUps = $derived((this.lab.liveView?.request.then?.length ?? 0) > 0);
    $effect(() => {
      if (nodeNamesKey === null || !hasDocuments) return;
      let isLatestRequest = true;
      this.lab.client.call('lab.documents', { lab: this.lab.name }).then(
        ({ documents }) => {
          if (isLatestRequest) this.#documents = documents;
        },
        () => {
          if (isLatestRequest) this.#documents = [];
        },
      );
      return () => (isLatestRequest = false);
    });
    $effect(() => {
      if (nodeNamesKey === null || !hasNoActiveRun || !hasFollowUps) return;
      let isLatestRequest = true;
      this.lab.client.call('lab.followUps', { lab: this.lab.name }).then(
        (actions) => {
          if (!isLatestRequest) return;
          this.#followUps = actions;
          this.#followUpsError = null;
        },
        (thrown: unknown) => {
          if (isLatestRequest) this.#followUpsError = toWireError(thrown);
        },
      );
      return () => (isLatestRequest = false);
    });
  };
}
