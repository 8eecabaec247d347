import type { WarningCode } from '../../../../shared/model/warning-codes.ts';
import {
  canLose,
  cannotLose,
  replicasInSync,
  headlineHas,
  noOtherCause,
  noRestartForLinks,
  noServerWarning,
  onlyWarnings,
} from './claims.ts';
import type { FaultStep, Trouble, NodeSelector } from './trouble.ts';

// Building blocks for troubles that test the verdict (the headline) rather than the advice. Such a trouble is not
// repaired. Instead, further kills confirm what the verdict predicted.
// Steps name nodes by role: `leader`, `follower` (the first follower), `other` (the second), `followers` and `all`.

/**
 * The verdict that a trouble must cause (`expect`), and the steps that then confirm it (`sequel`). `claims` are further
 * assertions that must come true, and `stableMs` is how long everything must then stay true.
 */
export type MarginExpectation = Pick<Trouble, 'expect' | 'claims' | 'stableMs' | 'sequel'>;

/** Expects a margin of 1: writes survive the loss of any node. Killing the leader must not stop them. */
export const survivesAnyNode: MarginExpectation = { expect: 1, sequel: [{ kill: 'leader', survives: true }] };

/**
 * Expects that only a follower can be lost: as a value of `expect`, `followers` names that verdict. Killing the leader
 * must stop writes.
 */
export const survivesOnlyFollowerLoss: MarginExpectation = {
  expect: 'followers',
  claims: [canLose('followers')],
  sequel: [{ kill: 'leader', survives: false }],
};

/** Expects a margin of 0: writes work, but would stop with the loss of any of these nodes. */
export const dependsOnNodes = (...criticalNodes: readonly NodeSelector[]): MarginExpectation => ({
  expect: 0,
  claims: [cannotLose(...criticalNodes)],
  // If only the leader is left, killing it would leave no node for the client to run on.
  sequel: criticalNodes.length === 1 && criticalNodes[0] === 'leader' ? [] : [{ kill: 'leader', survives: false }],
});

/** Expects that writes fail already, so there is no kill to confirm it. */
export const expectsOutage: MarginExpectation = { expect: 'no-writes', sequel: [] };

/**
 * For manual promotion: writes stop when the primary is lost, and resume without data loss once `promoteScript` has run
 * on the second follower (`other`).
 * @param inSyncCount how many replicas must be able to take over
 * @param followerState the state of the first follower after the trouble is staged. If it still runs, it is killed
 *   first, and writes must survive that
 */
export const resumesAfterPromotion = (
  promoteScript: string,
  inSyncCount: number,
  followerState: 'running' | 'lost',
): MarginExpectation => ({
  expect: 'followers',
  claims: [replicasInSync(inSyncCount), canLose('other')],
  sequel: [
    ...(followerState === 'running' ? [{ kill: 'follower', survives: true } as const] : []),
    { kill: 'leader', survives: false },
    { on: 'other', run: promoteScript },
    { writeOn: ['other'] },
  ],
});

/** A value for `says`, the warning that a trouble must cause. It sets no requirement, so any warning matches. */
const anyWarning = {};

/** What identifies a trouble, the lab that it needs, and the steps that cause its fault (`stage`). */
type Staging = Pick<Trouble, 'name' | 'title' | 'nodes' | 'settings' | 'stage'>;

interface MarginTrouble extends Staging {
  readonly margin: MarginExpectation;
  /** The warning that names the cause. If unset, the lab may stay healthy, and no warning may blame a server. */
  readonly warning?: WarningCode;
  /** Other warnings that are allowed, because they are true at least for a moment. */
  readonly allowedWarnings?: readonly WarningCode[];
}

/**
 * Builds a trouble whose margin (how many more nodes the lab can lose) is confirmed by one more kill. Apart from
 * `allowedWarnings`, these rules apply:
 * - With `warning`: that warning must appear, and no other may ever name a specific cause, such as a damaged file.
 * - Without `warning`: no warning may ever name a specific cause, and in the end none may blame a server.
 */
export function marginTrouble({ margin, warning, allowedWarnings = [], ...staging }: MarginTrouble): Trouble {
  const allowedCauses = warning === undefined ? allowedWarnings : [warning, ...allowedWarnings];
  // An invariant must hold all the time, whereas a claim only has to come true eventually.
  const invariants = [noOtherCause(allowedCauses)];
  if (warning !== undefined) return { ...staging, ...margin, invariants, says: { code: warning } };
  // `mayHeal` allows the lab to stay healthy, or to recover by itself; it has nothing to do with `quorate heal`. `says`
  // then only applies if the lab is unhealthy, and any warning will do.
  const claims = [...(margin.claims ?? []), noServerWarning(allowedWarnings)];
  return { ...staging, ...margin, invariants, claims, says: anyWarning, mayHeal: true };
}

/** `slowdown` is the factor by which the trouble slows writes down, and scales the test client's timeouts. */
interface ExactTrouble extends Staging, MarginExpectation, Pick<Trouble, 'slowdown' | 'failover'> {
  readonly headline: string;
  /** The complete list of expected warnings. The default is `link/cut`. */
  readonly warnings?: readonly WarningCode[];
  /** Further warnings that may come and go, provided that they advise healing the links. */
  readonly symptoms?: readonly WarningCode[];
}

/**
 * Builds a trouble whose headline and warnings are known exactly. They must stay the same for some seconds, because
 * under link faults they easily flicker. No warning may ever offer a restart, which cannot repair a link.
 */
export function exactTrouble({
  headline,
  warnings = ['link/cut'],
  symptoms,
  claims = [],
  ...overrides
}: ExactTrouble): Trouble {
  const expectsHealthyLab = warnings.length === 0;
  return {
    // Null requires the lab to stay healthy.
    says: expectsHealthyLab ? null : anyWarning,
    claims: [headlineHas(headline), onlyWarnings(warnings, symptoms), ...claims],
    invariants: [noRestartForLinks],
    stableMs: 8000,
    sequel: [],
    ...overrides,
  };
}

type LinkFaultStep = Extract<FaultStep, { linkTo: NodeSelector }>;

/**
 * Builds a fault on the links between two sides. By default it drops all packets, which cuts the links. `fault` can
 * limit it to a port or a network, or set another loss or delay.
 */
export const cutLinks = (
  on: NodeSelector,
  linkTo: NodeSelector,
  fault: Partial<LinkFaultStep['fault']> = {},
): LinkFaultStep => ({
  on,
  linkTo,
  fault: { delayMs: 0, loss: 100, ...fault },
});

/** Delays the packets between all members. `loss: 0` overrides the default of `cutLinks`, so nothing is cut. */
export const delayLinks = (delayMs: number): FaultStep => cutLinks('all', 'all', { delayMs, loss: 0 });

const blackholeRoutes = (verb: 'add' | 'del'): FaultStep => ({
  on: 'follower',
  run: `for peer in $leaderAddress $otherAddress; do ip route ${verb} blackhole "$peer"; done`,
});

/** Blocks a follower's routes to its peers. Unlike a cut link, Quorate can only learn of this by observing the lab. */
export const dropRoutes: FaultStep = blackholeRoutes('add');

/** Undoes {@link dropRoutes}. */
export const restoreRoutes: FaultStep = blackholeRoutes('del');
