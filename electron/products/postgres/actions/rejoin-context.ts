import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { ReplicaKind } from '../../../../shared/model/replica.ts';
import { quoteRemedy } from '../../../../shared/verdict/remedy.ts';
import type { Step } from '../../../core/steps/step.ts';
import type { NodeActionRequest } from '../../../core/recipes/lab.ts';

/**
 * The steps that bring back an old primary which is stopped, paused or disconnected, without letting it accept writes.
 */
export interface SafeReturn {
  readonly steps: readonly Step[];
  /** The state of the old primary's server after these steps. */
  readonly replicaKind: 'standby' | 'stopped';
}

/** The facts about one rejoin, as they are known when it is planned. */
export interface Rejoin {
  readonly actionRequest: NodeActionRequest;
  readonly database: DatabaseView;
  /** The node that is to become a standby. */
  readonly node: string;
  /** The node that it is to follow. */
  readonly primary: string;
  /** Null if the node need not be brought back. */
  readonly safeReturn: SafeReturn | null;
  /** The state of the node's replica now, e.g. `active` (a primary), `standby`, `stopped` or `none` (no data). */
  readonly initialKind: ReplicaKind | undefined;
  /** That state after the safe return. Without a safe return, it is `initialKind`. */
  readonly kindAfterReturn: ReplicaKind | undefined;
  /** Whether the node's server does not respond, or does not know its role. */
  readonly isUnresponsive: boolean;
  /** Whether the user chose to copy everything with `pg_basebackup`, instead of running `pg_rewind`. */
  readonly usesBaseBackup: boolean;
  /** Whether everything is copied if `pg_rewind` cannot work. */
  readonly mayCopyInstead: boolean;
}

/** Returns the command that repeats this rejoin with a full copy, which is advised if `pg_rewind` cannot do it. */
export function quoteCopyCommand({ actionRequest, node }: Rejoin): string {
  const settings = { how: 'copy', ...(actionRequest.settings['force'] === true ? { force: true } : {}) };
  return quoteRemedy(actionRequest.request.name, { do: 'action', action: 'rejoin', node, settings });
}
