/**
 * The texts that say when each result of a drill was measured. Their times are offsets from the fault, except in
 * `faultAt`.
 */
export const measuredWords = {
  measured: {
    /** Follows a duration such as `1.36 s without an acknowledged write`. */
    timeRange: (from: string, to: string) => `from ${from} to ${to}`,
    faultAt: (time: string) => `fault at ${time}`,
    whatWorkedTitle: 'What still worked',
    now: 'now',
    untilAfterFault: (time: string) => `until ${time} after the fault`,
    atOffset: (time: string) => `at ${time}`,
    nodeBackAfter: (node: string, time: string) => `${node} is back, after ${time}`,
  },
} as const;
