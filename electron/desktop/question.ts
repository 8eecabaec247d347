/** A question to the user, which the desktop app shows in a dialog of the system. */
export interface Question<Choice extends string> {
  readonly type: 'info' | 'question' | 'warning' | 'error';
  readonly message: string;
  readonly detail: string;
  /** The label of each button, in order. The first one is the default. */
  readonly buttons: readonly (readonly [Choice, string])[];
  /** The choice that Escape and closing the dialog make. */
  readonly cancelChoice: NoInfer<Choice>;
  readonly checkboxLabel?: string;
  /** Leaves the window where it is, because the user has just been sent to another program. */
  readonly staysInBackground?: boolean;
}

/** Shows a question. If the signal aborts, the dialog closes with its `cancelChoice`. */
export type Ask = <Choice extends string>(
  question: Question<Choice>,
  signal?: AbortSignal,
) => Promise<{ readonly choice: Choice; readonly isChecked: boolean }>;
