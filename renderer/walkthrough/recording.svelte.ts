import type { Shell } from '../lib/shell.svelte.ts';

/**
 * Tracks whether the user's work in the open lab is being recorded as a draft walkthrough, and starts and ends that
 * recording.
 */
export class RecordingState {
  #startedAt = $state.raw<number | null>(null);

  constructor(
    private readonly shell: Shell,
    private readonly lab: string,
  ) {}

  /** Subscribes to the recording's status, and returns the function that unsubscribes. Call it in an `$effect`. */
  readonly watch = (): (() => void) =>
    this.shell.client.subscribe('recording', { lab: this.lab }, (since) => (this.#startedAt = since));

  /** Whether a recording is in progress. Reactive. */
  get isOn(): boolean {
    return this.#startedAt !== null;
  }

  begin(): void {
    void this.shell.awaitOrShowError(this.shell.client.call('walkthrough.record', { lab: this.lab }));
  }

  /** Ends the recording, and shows the draft. */
  async end(): Promise<void> {
    const { client, walkthroughDialogs } = this.shell;
    const draft = await this.shell.awaitOrShowError(client.call('walkthrough.endRecording', { lab: this.lab }));
    if (draft !== undefined) walkthroughDialogs.open({ kind: 'draft', lab: this.lab, draft });
  }
}
