import type { EngineNodes, LabListing } from '../../../electron/engines/engine.ts';
import type { NodeAccess } from '../../../electron/engines/node-access.ts';
import { LabError } from '../../../shared/errors.ts';

/** The name of an engine method, as it is logged in `FakeCalls.lines` and passed to `fail`. */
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
  | `${'save' | 'stage'}Node`
  | `${'update' | 'save' | 'discard'}Staged`
  | 'listSnapshots';

/**
 * Intercepts every call to a FakeEngine: logs it, injects the failures that a test has scheduled, and rejects it while
 * the engine is unreachable (`away`).
 */
export class FakeCalls {
  /** All calls in order, e.g. `createNode a-node-1`, `exec a-node-1 microovn status`. */
  readonly lines: string[] = [];
  away = false;
  private readonly failures: { method: string; left: number; error: LabError }[] = [];
  private readonly hangs: { method: string; left: number; onReached: () => void }[] = [];

  /** Schedules `error` for the `nth` call of `method`, counted from this point. */
  fail(method: FakeCall, nth: number, error: LabError): void {
    this.failures.push({ method, left: nth, error });
  }

  /**
   * Makes the `nth` call of `method`, counted from this point, never return, as if the backend were killed during it.
   * Resolves when that call is made.
   */
  hang(method: FakeCall, nth: number): Promise<void> {
    return new Promise((onReached) => this.hangs.push({ method, left: nth, onReached }));
  }

  /** Logs a call, then throws a scheduled failure or returns the result of `act`. */
  async run<T>(method: FakeCall, args: readonly string[], act: () => T | Promise<T>): Promise<T> {
    this.lines.push([method, ...args].join(' '));
    await Promise.resolve();
    if (this.away) throw new LabError('engine/unreachable', 'The engine is away.');
    for (const failure of this.failures.filter((each) => each.method === method)) {
      failure.left -= 1;
      if (failure.left === 0) throw failure.error;
    }
    for (const hang of this.hangs.filter((each) => each.method === method)) {
      hang.left -= 1;
      if (hang.left === 0) return new Promise(() => hang.onReached());
    }
    return act();
  }
}
