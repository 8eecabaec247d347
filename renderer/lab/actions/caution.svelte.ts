import type { ActionInfo } from '../../../shared/model/recipe.ts';
import type { Setting } from '../../../shared/model/request.ts';
import type { LabState } from '../lab-state.svelte.ts';

/** The warning of an action for what its dialog has now. */
export class Caution {
  /** Null if there is none, or not yet. */
  text = $state<string | null>(null);

  constructor(
    private readonly lab: Pick<LabState, 'client' | 'name'>,
    private readonly action: Pick<ActionInfo, 'id' | 'warns'>,
  ) {}

  /** For an effect. @param node null if no single one is chosen */
  follow(node: string | null, settings: Readonly<Record<string, Setting>>): () => void {
    const { client, name: lab } = this.lab;
    const stop = new AbortController();
    this.text = null;
    if (this.action.warns === true && node !== null)
      client.call('action.caution', { lab, action: this.action.id, node, settings }, stop.signal).then(
        ({ caution }) => (this.text = stop.signal.aborted ? this.text : caution),
        // Starting the action gives the same refusal, at its field.
        () => undefined,
      );
    return () => stop.abort();
  }
}
