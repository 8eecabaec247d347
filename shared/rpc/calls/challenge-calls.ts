import * as v from 'valibot';
import { challengeInput, type RecipeChallengeCounts, type ChallengeView } from '../../model/challenge.ts';
import { labNameInput } from '../names.ts';

/** The calls about challenges. */
export const challengeCalls = {
  /** Lists the recipes that have challenges. */
  'challenge.list': v.strictObject({}),
  /**
   * Starts a challenge, and returns as soon as the deploy of its lab has begun. The topic `challenge` reports when the
   * trouble is staged.
   */
  'challenge.start': challengeInput,
  /** Destroys the lab, and starts the same challenge in a new lab of the same name. */
  'challenge.again': labNameInput,
  /** Waits until the trouble of a running challenge has had its effect. If it has none, the challenge fails. */
  'challenge.confirm': labNameInput,
  /**
   * Checks the challenge's goals with real clients, also while each node that the lab may lose is disconnected. If all
   * are met, the challenge is solved.
   */
  'challenge.check': labNameInput,
  /**
   * Reveals the next hint. If all hints are revealed already, recomputes the repair commands for the lab's current
   * state.
   */
  'challenge.hint': labNameInput,
  'challenge.giveUp': labNameInput,
  /** Turns a lab whose challenge has ended, or could not be set up, into an ordinary lab. */
  'challenge.close': labNameInput,
} as const;

export interface ChallengeOutputs {
  'challenge.list': readonly RecipeChallengeCounts[];
  'challenge.start': { readonly lab: string; readonly runId: string };
  'challenge.again': { readonly lab: string; readonly runId: string };
  'challenge.confirm': ChallengeView;
  'challenge.check': ChallengeView;
  'challenge.hint': ChallengeView;
  'challenge.giveUp': ChallengeView;
  'challenge.close': void;
}
