import * as v from 'valibot';
import type { EngineHealth } from './engine.ts';

/** The request to register a cluster on which labs can run. */
export const remoteRequest = v.strictObject({
  name: v.string(),
  /** The cluster's trust token. It is a secret, and is neither stored nor returned. */
  token: v.string(),
  /** Needed if the token is valid for several projects. */
  project: v.exactOptional(v.string()),
});

/** A remote that was just registered. */
export interface AddedRemote {
  /** The name of its engine target, which a deploy request takes as `on`. */
  readonly target: string;
  readonly health: EngineHealth;
}
