/** What a button of a {@link DesktopNotice} asks the desktop app to do. */
export type DesktopAction = 'stay' | 'quit-now' | 'restart-backend' | 'save-diagnostics' | 'dismiss';

/**
 * A message of the desktop app's main process, which the page shows in a bar. It does not pass through the backend, so
 * it can report the backend's crash.
 */
export interface DesktopNotice {
  /** There is at most one notice about each subject. */
  readonly subject: 'backend' | 'quit';
  readonly severity: 'progress' | 'warning' | 'error';
  readonly text: string;
  readonly buttons: readonly { readonly action: DesktopAction; readonly label: string }[];
}
