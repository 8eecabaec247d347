import type { ActionInfo } from '../../../shared/model/recipe.ts';
import type { Setting } from '../../../shared/model/request.ts';
import type { LabState } from '../lab-state.svelte.ts';

/**
 * Fetches the caution that the action dialog shows: a risk of running the action on the chosen node with the chosen
 * settings.
 */
export class ActionCautionState {
  /** The caution, or null if there is none or it has not arrived yet. */
  text = $state<string | null>(null);

  constructor(
    private readonly lab: Pick<LabState, 'client' | 'name'>,
    private readonly action: Pick<ActionInfo, 'id' | 'warns'>,
  ) {}

  /**
   * Requests the caution, and returns a function that aborts the request. Call it in an `$effect`.
   * @param node null unless a single node is chosen
   */
  request(node: string | null, settings: Readonly<Record<string, Setting>>): () => void {
    const { client, name: lab } = this.lab;
    const controller = new AbortController();
    this.text = null;
    const canHaveCaution = this.action.warns === true;
    if (canHaveCaution && node !== null)
      client.call('action.caution', { lab, action: this.action.id, node, settings }, controller.signal).then(
        ({ caution }) => {
          if (!controller.signal.aborted) this.text = caution;
        },
        // Ignore a refusal: starting the action returns the same error, which the dialog shows at its field.
        () => undefined,
      );
    return () => controller.abort();
  }
}
