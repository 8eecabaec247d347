import { formatList } from '../../../../../shared/text/sentences.ts';
import { canWrite } from '../../../../../shared/verdict/can-write.ts';
import type { CaseContext } from '../case.ts';
import type { LabShape } from '../../scripted/lab-shape.ts';
import type { LabRoles } from '../../scripted/roles.ts';
import type { CaseCheck } from '../report.ts';
import type { CanaryClient } from '../../scripted/canary-client.ts';
import { quoteHeadline, runFaultsAndRecover, tryNodeLoss, prepareLabWithWrite } from './faults.ts';

/** A state of a lab, healthy or degraded, in which a recipe test verifies the headline by killing nodes. */
export interface TestedLabState {
  readonly shape: LabShape;
  /**
   * The name of the injected fault, e.g. `pause`, or empty for a healthy lab. It tells states apart even if a faulty
   * status script shows them as the same.
   */
  readonly fault: string;
  /** Brings a healthy lab into this state, and reports checks on the way. */
  reach?(context: CaseContext, client: CanaryClient): Promise<unknown>;
  /** Set if the state cannot be undone, so that each round needs a new lab. */
  readonly isPersistent?: true;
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
 * - One follower of each kind. Followers are of the same kind if they have the same role key, i.e. the same roles in
 *   all databases.
 * - If the headline says that the lab can lose k nodes (`margin`), k nodes at once, and k + 1 nodes at once. These
 *   groups begin with the leader and its possible successors.
 */
export function listKillRounds(roles: LabRoles, margin: number): readonly KillRound[] {
  const { leader, followers } = roles;
  const workingNodes = leader === null ? followers : [leader, ...followers];
  // Reversed, so that the first follower of each kind is the one that stays in the map.
  const followerByKind = new Map(followers.toReversed().map((node) => [roles.getRoleKey([node]), node]));
  return [
    ...(leader === null ? [] : [{ label: 'leader', nodes: [leader] }]),
    ...[...followerByKind].map(([label, node]) => ({ label, nodes: [node] })),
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
 * - Otherwise, the key only adds the fault if the state is persistent.
 */
export function getKillKey(
  { shape, fault, isPersistent }: TestedLabState,
  client: CanaryClient,
  nodes: readonly string[],
): string {
  const { lab, roles } = client;
  const survivorsKey = roles.getRoleKey(lab.usableNodes.filter((node) => !nodes.includes(node)));
  const isPromised = canWrite(lab.view, nodes).can;
  return JSON.stringify(
    isPromised
      ? [shape, survivorsKey, fault, roles.getRoleKey(nodes)]
      : [shape, survivorsKey, isPersistent ? fault : ''],
  );
}

/**
 * Verifies the headline in a state: for each kill round, it reaches the state, kills the nodes, compares the writes
 * with the headline, and recovers. The first failure ends it, and leaves the lab as it is.
 */
export async function tryKillRounds(baseContext: CaseContext, state: TestedLabState): Promise<void> {
  let hasFailed = false;
  const reported = new Set<string>();
  const report = (check: CaseCheck) => {
    hasFailed ||= check.result === 'failed';
    reported.add(check.claimed + check.happened);
    baseContext.report(check);
  };
  const context = { ...baseContext, report };
  // The state is reached again for each round. Only report problems on the way that have not been reported before.
  const isNewFinding = ({ result, claimed, happened }: CaseCheck) =>
    result !== 'passed' && !reported.has(claimed + happened);
  const repeatContext = {
    ...baseContext,
    report: (check: CaseCheck) => (isNewFinding(check) ? report(check) : undefined),
  };
  const doneLabels = new Set<string>();
  // The rounds depend on the headline in the state, so they are listed anew each time that the state is reached.
  for (let isLastRound = false; !isLastRound;) {
    const client = await prepareLabWithWrite(context, state.shape);
    await runFaultsAndRecover(context, client, async () => {
      await state.reach?.(doneLabels.size === 0 ? context : repeatContext, client);
      await awaitStableHeadline(context, state, client);
      const [round, nextRound] = listRemainingRounds(context, state, client, doneLabels);
      isLastRound = nextRound === undefined;
      if (round !== undefined) {
        doneLabels.add(round.label);
        context.triedKills.set(getKillKey(state, client, round.nodes), context.id);
        await tryNodeLoss(context, client, 'kill', round.nodes);
      }
      const shouldRecover = !hasFailed && state.isPersistent !== true;
      return shouldRecover;
    });
    if (hasFailed) return;
    if (state.isPersistent) await context.labFixture.discard();
  }
}

/**
 * Waits for a stable, known headline, and reports a check on timeout. Without such a headline no kill proves anything,
 * which must not look like a pass.
 */
async function awaitStableHeadline(
  { report }: CaseContext,
  state: TestedLabState,
  { lab, timeoutMs }: CanaryClient,
): Promise<void> {
  const isHealthy = state.reach === undefined;
  // A healthy lab must accept writes. A degraded lab may refuse them, if the headline knows the cause.
  const isStableAndKnown = () => {
    const writability = canWrite(lab.view, []);
    return lab.isSteady && (writability.can || (!isHealthy && writability.cause !== 'unknown'));
  };
  if (await lab.waitUntil(timeoutMs, isStableAndKnown)) return;
  const happened = lab.isSteady ? quoteHeadline(lab) : `it keeps changing, now ${quoteHeadline(lab)}`;
  report({ what: 'read the verdict', claimed: 'it is steady', happened, result: isHealthy ? 'failed' : 'warning' });
}

/**
 * Returns the rounds that are still to do. Rounds that are skipped (duplicates, or slow ones in a quick run) are
 * reported and added to `doneLabels`.
 */
function listRemainingRounds(
  context: CaseContext,
  state: TestedLabState,
  client: CanaryClient,
  doneLabels: Set<string>,
): readonly KillRound[] {
  const { lab, roles } = client;
  if (!canWrite(lab.view, []).can) return [];
  return listKillRounds(roles, lab.verdict.margin).filter(({ label, nodes }) => {
    // Never kill all members, because the client needs a node to run on.
    if (doneLabels.has(label) || lab.members.length <= nodes.length) return false;
    const isPromised = canWrite(lab.view, nodes).can;
    const duplicateCaseId = context.triedKills.get(getKillKey(state, client, nodes));
    const isTooSlow = context.quick && !isPromised;
    if (duplicateCaseId === undefined && !isTooSlow) return true;
    doneLabels.add(label);
    context.report({
      what: `kill ${formatList(nodes.map((node) => roles.formatNode(node)))}`,
      claimed: isPromised ? 'writes go on' : 'writes stop',
      happened: duplicateCaseId === undefined ? 'not in a quick run' : `see ${duplicateCaseId}`,
      result: 'skipped',
    });
    return false;
  });
}
