/**
 * The texts that say when each result of a drill was measured. Their times are offsets from the fault, except in
 * `faultAt`.
 */
export const measuredWords = {
  measured: {
    /** Follows a duration such as `1.36 s without an acknowledged write`. */
    between: (from: string, to: string) => `from ${from} to ${to}`,
    faultAt: (time: string) => `fault at ${time}`,
    worked: 'What still worked',
    now: 'now',
    until: (time: string) => `until ${time} after the fault`,
    at: (time: string) => `at ${time}`,
    backAt: (node: string, time: string) => `${node} is back, after ${time}`,
  },
} as const;
