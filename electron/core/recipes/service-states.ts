import type { Millis } from '../../../shared/model/observed.ts';

/** The state of a service under runit, the process supervisor in the nodes. */
export interface ServiceState {
  /** Null while the service is not running. */
  readonly pid: number | null;
  /** Seconds since the service started or exited. */
  readonly secondsInState: number;
  /** True if the supervisor restarts the service when it exits. */
  readonly isWantedUp: boolean;
  /** True if the service starts with its node. */
  readonly isEnabled: boolean;
}

/**
 * Parses `sv status` of runit 2.1 and 2.2 into states by service name, e.g. `down: /etc/service/etcd: 1s, normally up,
 * want up; run: log: (pid 9) 5s`.
 */
export function parseServiceStates(output: string): ReadonlyMap<string, ServiceState> {
  // The groups: state, service name, pid, seconds, and the flags up to the semicolon.
  const lines = output.matchAll(/^(run|down|finish): (?:\S*\/)?([^\s/]+)\/?: (?:\(pid (\d+)\) )?(\d+)s([^;\n]*)/gm);
  return new Map(
    [...lines].map(([, state, name = '', pid, seconds, flags = '']) => {
      const isWantedUp = state === 'down' ? flags.includes('want up') : !flags.includes('want down');
      const isEnabled = state === 'down' ? flags.includes('normally up') : !flags.includes('normally down');
      const secondsInState = Number(seconds);
      return [name, { pid: state === 'run' ? Number(pid) : null, secondsInState, isWantedUp, isEnabled }];
    }),
  );
}

/**
 * A service is in a crash loop if it has exited at least `minExits` times within `windowMs`, and has not stayed up for
 * `stableSeconds` since.
 */
const crashLoop = { minExits: 2, windowMs: 30_000, stableSeconds: 8 } as const;

/**
 * Distinguishes a service in a crash loop from one that was merely restarted, by comparing successive polls of one
 * node.
 */
export class CrashLoopDetector {
  #previousStates: ReadonlyMap<string, ServiceState> = new Map();
  readonly #exitTimes = new Map<string, readonly Millis[]>();

  /** Records one poll, and returns its services with `isCrashing` added. */
  record(services: ReadonlyMap<string, ServiceState>, now: Millis) {
    const entries = [...services].map(([name, state]) => {
      const previous = this.#previousStates.get(name);
      // runit restarts a service at once unless its last run was shorter than a second, so an exit often shows only as
      // a new pid.
      const hasNewPid = previous?.isWantedUp === true && previous.pid !== null && previous.pid !== state.pid;
      const hasExited = state.pid === null || hasNewPid;
      const recentExits = (this.#exitTimes.get(name) ?? []).filter((at) => now - at <= crashLoop.windowMs);
      const isStoppedOrStable = !state.isWantedUp || state.secondsInState >= crashLoop.stableSeconds;
      const newExits = hasExited ? [now] : [];
      const exitTimes = isStoppedOrStable ? [] : [...recentExits, ...newExits];
      this.#exitTimes.set(name, exitTimes);
      return [name, { ...state, isCrashing: exitTimes.length >= crashLoop.minExits }] as const;
    });
    this.#previousStates = services;
    return new Map(entries);
  }
}
