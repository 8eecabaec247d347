import { nodeTimers } from '../../../electron/lib/node-timers.ts';
import { fullPace } from '../../../electron/lib/pace.ts';

/** What a fake of `NodeSockets` needs for its timeouts and polls: those of a node that is never silent. */
export const usualTiming = { timeoutFactor: 1, timers: nodeTimers, pace: fullPace };
