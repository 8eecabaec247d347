import type { Millis } from '../../../shared/model/observed.ts';

/** A service of runit. */
export interface ServiceState {
  /** Null while it does not run. */
  readonly pid: number | null;
  /** Since it has started or ended. */
  readonly seconds: number;
  /** The supervisor starts it again when it ends. */
  readonly isWanted: boolean;
}

/**
 * Parses `sv status` of runit 2.1 and 2.2, e.g. `down: /etc/service/etcd: 1s, normally up, want up; run: log: (pid 9)
 * 5s`. By name.
 */
export function serviceStates(printed: string): ReadonlyMap<string, ServiceState> {
  const lines = printed.matchAll(/^(run|down|finish): (?:\S*\/)?([^\s/]+)\/?: (?:\(pid (\d+)\) )?(\d+)s([^;\n]*)/gm);
  return new Map(
    [...lines].map(([, state, name = '', pid, seconds, flags = '']) => {
      const isWanted = state === 'down' ? flags.includes('want up') : !flags.includes('want down');
      return [name, { pid: state === 'run' ? Number(pid) : null, seconds: Number(seconds), isWanted }];
    }),
  );
}

/**
 * A service is crashing if it has ended so often within so many milliseconds, and has not run for so many seconds
 * since.
 */
const crashing = { ends: 2, within: 30_000, seconds: 8 } as const;

/** Tells a service that keeps crashing from one that was restarted, by repeated looks at one node. */
export class Restarts {
  #last: ReadonlyMap<string, ServiceState> = new Map();
  readonly #ends = new Map<string, readonly Millis[]>();

  see(services: ReadonlyMap<string, ServiceState>, now: Millis) {
    const judged = [...services].map(([name, state]) => {
      const before = this.#last.get(name);
      // runsv only waits before a start if the last run was shorter than a second.
      const hasEnded =
        state.pid === null || (before?.isWanted === true && before.pid !== null && before.pid !== state.pid);
      const earlier = (this.#ends.get(name) ?? []).filter((at) => now - at <= crashing.within);
      const ends = !state.isWanted || state.seconds >= crashing.seconds ? [] : [...earlier, ...(hasEnded ? [now] : [])];
      this.#ends.set(name, ends);
      return [name, { ...state, isCrashing: ends.length >= crashing.ends }] as const;
    });
    this.#last = services;
    return new Map(judged);
  }
}
