import type { WorkChange } from '../backend/work-in-progress.ts';

/** A message from the desktop app's main process to its backend. Exactly one key is set. */
export interface MainMessage {
  /** Serve an RPC client on the port that comes with this message. */
  readonly connect?: true;
  /** Serve the page to browsers as well, then send `serving`. */
  readonly serve?: true;
  /** Cancel and roll back the work in progress, then send `rolledBack`. */
  readonly rollBack?: true;
  /** Send `ending`, roll back the work in progress, and exit. */
  readonly end?: true;
}

/** A message from the backend to the desktop app's main process. */
export type BackendMessage =
  | { readonly kind: 'work'; readonly change: WorkChange }
  /** `error` says why the rollback is incomplete. */
  | { readonly kind: 'rolledBack'; readonly error: string | null }
  /** `url` contains the access token. It is null if the server has not started, and `error` says why. */
  | { readonly kind: 'serving'; readonly url: string | null; readonly error?: string }
  | { readonly kind: 'ending' };
