import type { EngineNodes, LabListing } from '../../../electron/engines/engine.ts';
import type { NodeAccess } from '../../../electron/engines/node-access.ts';
import { LabError } from '../../../shared/errors.ts';

/** The name of a call in `FakeCalls.lines`. */
export type FakeCall =
  | keyof (LabListing & NodeAccess & Omit<EngineNodes, 'create' | 'remove'>)
  | `${'has' | 'pull' | 'import' | 'build' | 'remove'}Image`
  | `${'create' | 'remove'}${'Network' | 'Node'}`
  | `${'begin' | 'remove' | 'note'}Snapshot`
  | `${'run' | 'remove'}Sidecar`
  | 'sidecars'
  | 'changeLinks'
  | 'listImages'
  | 'listNetworks'
  | 'subnets'
  | 'volumes'
  | 'removeVolume'
  | 'saveNode'
  | 'listSnapshots';

/**
 * Handles the calls to a FakeEngine: records them, lets them fail if a test asks for it, and refuses them while the
 * engine is away.
 */
export class FakeCalls {
  /** All calls in order, e.g. `createNode a-node-1`, `exec a-node-1 microovn status`. */
  readonly lines: string[] = [];
  away = false;
  private readonly failures: { method: string; left: number; error: LabError }[] = [];

  fail(method: FakeCall, nth: number, error: LabError): void {
    this.failures.push({ method, left: nth, error });
  }

  async run<T>(method: FakeCall, words: readonly string[], act: () => T | Promise<T>): Promise<T> {
    this.lines.push([method, ...words].join(' '));
    await Promise.resolve();
    if (this.away) throw new LabError('engine/unreachable', 'The engine is away.');
    for (const failure of this.failures.filter((each) => each.method === method)) {
      failure.left -= 1;
      if (failure.left === 0) throw failure.error;
    }
    return act();
  }
}
