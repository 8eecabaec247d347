import type * as v from 'valibot';
import { accessCalls, type AccessOutputs } from './calls/access-calls.ts';
import { challengeCalls, type ChallengeOutputs } from './calls/challenge-calls.ts';
import { dataCalls, type DataOutputs } from './calls/data-calls.ts';
import { engineCalls, type EngineOutputs } from './calls/engine-calls.ts';
import { faultCalls, type FaultOutputs } from './calls/fault-calls.ts';
import { labCalls, type LabOutputs } from './calls/lab-calls.ts';
import { networkCalls, type NetworkOutputs } from './calls/network-calls.ts';
import { recipeCalls, type RecipeOutputs } from './calls/recipe-calls.ts';
import { terminalCalls, type TerminalOutputs } from './calls/terminal-calls.ts';
import { trialCalls, type TrialOutputs } from './calls/trial-calls.ts';
import { walkthroughCalls, type WalkthroughOutputs } from './calls/walkthrough-calls.ts';

/**
 * The RPC contract between the backend and its clients: the browser, the desktop app and the command line. A *call*
 * takes one object and returns one result. A *topic* (`topics.ts`) sends its current value at once, and again after
 * each change. Terminals are byte streams. The backend validates the input of each call against its schema here.
 */
export const callSchemas = {
  ...accessCalls,
  ...challengeCalls,
  ...dataCalls,
  ...engineCalls,
  ...faultCalls,
  ...labCalls,
  ...networkCalls,
  ...recipeCalls,
  ...terminalCalls,
  ...trialCalls,
  ...walkthroughCalls,
} as const;

interface Outputs
  extends
    AccessOutputs,
    ChallengeOutputs,
    DataOutputs,
    EngineOutputs,
    FaultOutputs,
    LabOutputs,
    NetworkOutputs,
    RecipeOutputs,
    TerminalOutputs,
    TrialOutputs,
    WalkthroughOutputs {}

export type CallName = keyof typeof callSchemas;
export type CallInput<N extends CallName> = v.InferOutput<(typeof callSchemas)[N]>;
export type CallOutput<N extends CallName> = Outputs[N];
