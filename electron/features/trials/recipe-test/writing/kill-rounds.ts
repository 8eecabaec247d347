import { formatList } from '../../../../../shared/text/sentences.ts';
import { canWrite } from '../../../../../shared/verdict/can-write.ts';
import type { CaseContext } from '../case.ts';
import type { LabShape } from '../../scripted/lab-shape.ts';
import type { LabRoles } from '../../scripted/roles.ts';
import type { CaseCheck } from '../report.ts';
import type { CanaryClient } from '../../scripted/canary-client.ts';
import { quoteHeadline, runFaultsAndRecover, testNodeLoss, prepareLabWithWrite } from './faults.ts';

/** A state of a lab, healthy or degraded, in which a recipe test verifies the headline by killing nodes. */
export interface TestedLabState {
  readonly labShape: LabShape;
  /**
   * The name of the injected fault, e.g. `pause`, or empty for a healthy lab. The name tells states apart even if a
   * wrong status script shows them as the same.
   */
  readonly faultName: string;
  /** Brings a healthy lab into this state, and reports checks on the way. Missing for the healthy state. */
  enterState?(context: CaseContext, client: CanaryClient): Promise<unknown>;
  /** Set if the state cannot be undone, so that each round needs a new lab. */
  readonly isIrreversible?: true;
}

/** Nodes that are killed together. */
interface KillRound {
  /** Identifies the round each time that the state is reached, whichever nodes have the roles then. */
  readonly label: string;
  readonly nodes: readonly string[];
}

/**
 * Returns the kill rounds that test a headline:
 * - The leader.
 * - One follower for each role key. Nodes have the same role key if they have the same roles in all databases.
 * - If the headline says that the lab can lose k nodes (`margin`), k nodes at once, and k + 1 nodes at once. These
 *   groups begin with the leader and its possible successors.
 */
export function listKillRounds(roles: LabRoles, margin: number): readonly KillRound[] {
  const { leader, followers } = roles;
  const workingNodes = leader === null ? followers : [leader, ...followers];
  // Reversed, so that the first follower with each role key is the one that stays in the map.
  const followerByRoleKey = new Map(followers.toReversed().map((node) => [roles.getRoleKey([node]), node]));
  return [
    ...(leader === null ? [] : [{ label: 'leader', nodes: [leader] }]),
    ...[...followerByRoleKey].map(([label, node]) => ({ label, nodes: [node] })),
    ...[margin, margin + 1]
      .filter((count) => count > 1 && count <= workingNodes.length)
      .map((count) => ({ label: `${count} nodes`, nodes: workingNodes.slice(0, count) })),
  ];
}

/**
 * Returns a key that is equal for kills that prove the same thing, so that duplicates are skipped. Every key has the
 * lab's shape and the roles of the surviving nodes.
 * - If the headline promises that writes survive, the key adds the fault and the roles of the killed nodes, so that the
 *   promise is tested in each state.
 * - Otherwise, the key only adds the fault if the state is irreversible.
 */
export function getKillKey(
  { labShape, faultName, isIrreversible }: TestedLabState,
  client: CanaryClient,
  nodes: readonly string[],
): string {
  const { lab, roles } = client;
  const survivorsKey = roles.getRoleKey(lab.usableNodes.filter((node) => !nodes.includes(node)));
  const isSurvivalPromised = canWrite(lab.view, nodes).canWrite;
  return JSON.stringify(
    isSurvivalPromised
      ? [labShape, survivorsKey, faultName, roles.getRoleKey(nodes)]
      : [labShape, survivorsKey, isIrreversible ? faultName : ''],
  );
}

/**
 * Verifies the headline in a state. For each kill round, it brings a lab into the state, kills the nodes, compares the
 * writes with the headline, and recovers the lab. It stops at the first failure, and leaves the lab as it is.
 */
export async function testKillRounds(baseContext: CaseContext, state: TestedLabState): Promise<void> {
  const { context, contextWithoutDuplicates, hasFailed } = trackChecks(baseContext);
  const doneLabels = new Set<string>();
  // The rounds depend on the headline, which is only known once the state has been entered. So each pass lists the
  // remaining rounds anew, runs the first, and notes whether it was the last.
  for (let isLastRound = false; !isLastRound;) {
    const client = await prepareLabWithWrite(context, state.labShape);
    await runFaultsAndRecover(context, client, async () => {
      const isFirstRound = doneLabels.size === 0;
      await state.enterState?.(isFirstRound ? context : contextWithoutDuplicates, client);
      await awaitStableHeadline(context, state, client);
      const [round, nextRound] = skipAndListRemainingRounds(context, state, client, doneLabels);
      isLastRound = nextRound === undefined;
      if (round !== undefined) {
        doneLabels.add(round.label);
        context.triedKills.set(getKillKey(state, client, round.nodes), context.id);
        await testNodeLoss(context, client, 'kill', round.nodes);
      }
      const shouldRecover = !hasFailed() && state.isIrreversible !== true;
      return shouldRecover;
    });
    if (hasFailed()) return;
    if (state.isIrreversible) await context.labFixture.destroyLab();
  }
}

/** Two variants of a case's context that keep track of the checks that are reported through them. */
interface CheckTracker {
  /** Reports every check. */
  readonly context: CaseContext;
  /** Reports only new problems. It is for entering the state again, which repeats the checks of the first round. */
  readonly contextWithoutDuplicates: CaseContext;
  /** Whether any reported check has failed. */
  readonly hasFailed: () => boolean;
}

function trackChecks(baseContext: CaseContext): CheckTracker {
  let hasFailed = false;
  const reportedFindings = new Set<string>();
  const report = (check: CaseCheck) => {
    hasFailed ||= check.result === 'failed';
    reportedFindings.add(check.claimed + check.happened);
    baseContext.reportCheck(check);
  };
  const reportIfNewProblem = (check: CaseCheck) => {
    if (check.result !== 'passed' && !reportedFindings.has(check.claimed + check.happened)) report(check);
  };
  return {
    context: { ...baseContext, reportCheck: report },
    contextWithoutDuplicates: { ...baseContext, reportCheck: reportIfNewProblem },
    hasFailed: () => hasFailed,
  };
}

/**
 * Waits for a stable, known headline, and reports a check on timeout. Without such a headline no kill proves anything,
 * which must not look like a pass.
 */
async function awaitStableHeadline(
  { reportCheck }: CaseContext,
  state: TestedLabState,
  { lab, timeoutMs }: CanaryClient,
): Promise<void> {
  const isHealthyState = state.enterState === undefined;
  // A healthy lab must accept writes. A degraded lab may refuse them, if the headline knows the cause.
  const isStableAndKnown = () => {
    const writability = canWrite(lab.view, []);
    return lab.isHeadlineStable && (writability.canWrite || (!isHealthyState && writability.cause !== 'unknown'));
  };
  if (await lab.waitUntil(timeoutMs, isStableAndKnown)) return;
  const happened = lab.isHeadlineStable ? quoteHeadline(lab) : `it keeps changing, now ${quoteHeadline(lab)}`;
  reportCheck({
    what: 'read the headline',
    claimed: 'it is steady',
    happened,
    result: isHealthyState ? 'failed' : 'warning',
  });
}

/**
 * Returns the rounds that are still to do, which are none if clients cannot write. Rounds that are skipped are
 * reported, and added to `doneLabels`.
 */
function skipAndListRemainingRounds(
  context: CaseContext,
  state: TestedLabState,
  client: CanaryClient,
  doneLabels: Set<string>,
): readonly KillRound[] {
  const { lab, roles } = client;
  if (!canWrite(lab.view, []).canWrite) return [];
  const remainingRounds: KillRound[] = [];
  for (const round of listKillRounds(roles, lab.headline.margin)) {
    // Never kill all members, because the client needs a node to run on.
    const killsAllMembers = lab.clientNodes.length <= round.nodes.length;
    if (doneLabels.has(round.label) || killsAllMembers) continue;
    const skippedCheck = explainSkippedRound(context, state, client, round);
    if (skippedCheck === null) remainingRounds.push(round);
    else {
      doneLabels.add(round.label);
      context.reportCheck(skippedCheck);
    }
  }
  return remainingRounds;
}

/**
 * Returns the check that says why a round is skipped, or null if it must run. A round is skipped if a case has already
 * tried an equivalent kill. A quick test also skips the slow rounds, in which writes are expected to stop.
 */
function explainSkippedRound(
  context: CaseContext,
  state: TestedLabState,
  client: CanaryClient,
  { nodes }: KillRound,
): CaseCheck | null {
  const { lab, roles } = client;
  const isSurvivalPromised = canWrite(lab.view, nodes).canWrite;
  const duplicateCaseId = context.triedKills.get(getKillKey(state, client, nodes));
  const isTooSlow = context.skipsUnpromisedKills && !isSurvivalPromised;
  if (duplicateCaseId === undefined && !isTooSlow) return null;
  return {
    what: `kill ${formatList(nodes.map((node) => roles.formatNode(node)))}`,
    claimed: isSurvivalPromised ? 'writes go on' : 'writes stop',
    happened: duplicateCaseId === undefined ? 'not in a quick run' : `see ${duplicateCaseId}`,
    result: 'skipped',
  };
}
