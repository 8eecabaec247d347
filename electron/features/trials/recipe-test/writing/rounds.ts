import { listed } from '../../../../../shared/text/sentences.ts';
import { canWrite } from '../../../../../shared/verdict/can-write.ts';
import type { Trying } from '../case.ts';
import type { Shape } from '../../scripted/shape.ts';
import type { Roles } from '../../scripted/roles.ts';
import type { Check } from '../report.ts';
import type { CanaryClient } from '../../scripted/canary-client.ts';
import { headlineWords, tryFaults, tryLoss, writtenLab } from './faults.ts';

/** A state of a lab in which the verdict is put to the test. */
export interface State {
  readonly shape: Shape;
  /**
   * Names what was really done, e.g. `pause`, because a status that lies shows different states as the same. Empty for
   * a healthy lab.
   */
  readonly fault: string;
  /** Brings a healthy lab into this state, and reports what happens on the way. */
  reach?(trying: Trying, client: CanaryClient): Promise<unknown>;
  /** Only a new lab can be brought into it again. */
  readonly lasts?: true;
}

/** Nodes that are killed together. */
interface Round {
  /** The same each time that the state is reached, whichever nodes have the roles then. */
  readonly label: string;
  readonly nodes: readonly string[];
}

/**
 * The leader, each kind of follower, and for a margin of k, k and k + 1 nodes, beginning with the leader and those that
 * could succeed it.
 */
export function roundsIn(roles: Roles, margin: number): readonly Round[] {
  const { leader, followers } = roles;
  const all = leader === null ? followers : [leader, ...followers];
  const kinds = new Map(followers.toReversed().map((node) => [roles.keyOf([node]), node]));
  return [
    ...(leader === null ? [] : [{ label: 'leader', nodes: [leader] }]),
    ...[...kinds].map(([label, node]) => ({ label, nodes: [node] })),
    ...[margin, margin + 1]
      .filter((count) => count > 1 && count <= all.length)
      .map((count) => ({ label: `${count} nodes`, nodes: all.slice(0, count) })),
  ];
}

/**
 * The same for kills that prove the same. A promise is tested again in each state. That writes stop only depends on the
 * nodes that are left, not on how the others were lost.
 */
export function keyOfKill({ shape, fault, lasts }: State, client: CanaryClient, nodes: readonly string[]): string {
  const { lab, roles } = client;
  const left = roles.keyOf(lab.usable.filter((node) => !nodes.includes(node)));
  const isPromised = canWrite(lab.view, nodes).can;
  return JSON.stringify(isPromised ? [shape, left, fault, roles.keyOf(nodes)] : [shape, left, lasts ? fault : '']);
}

/**
 * Reaches a state, and kills nodes in it. It is reached again for each round. The first failure ends it, and leaves the
 * lab as it is.
 */
export async function tryRounds(given: Trying, state: State): Promise<void> {
  let hasFailed = false;
  const reported = new Set<string>();
  const report = (check: Check) => {
    hasFailed ||= check.result === 'failed';
    reported.add(check.claimed + check.happened);
    given.report(check);
  };
  const trying = { ...given, report };
  // The way to the state is only news if it differs from the first time.
  const isNews = ({ result, claimed, happened }: Check) => result !== 'passed' && !reported.has(claimed + happened);
  const again = { ...given, report: (check: Check) => (isNews(check) ? report(check) : undefined) };
  const done = new Set<string>();
  for (let isLast = false; !isLast;) {
    const client = await writtenLab(trying, state.shape);
    await tryFaults(trying, client, async () => {
      await state.reach?.(done.size === 0 ? trying : again, client);
      await awaitClaim(trying, state, client);
      const [round, next] = openRounds(trying, state, client, done);
      isLast = next === undefined;
      if (round !== undefined) {
        done.add(round.label);
        trying.tried.set(keyOfKill(state, client, round.nodes), trying.id);
        await tryLoss(trying, client, 'kill', round.nodes);
      }
      return !hasFailed && state.lasts !== true;
    });
    if (hasFailed) return;
    if (state.lasts) await trying.bench.discard();
  }
}

/**
 * Waits for a verdict that is steady and known. Without one no kill proves anything, which must not look like a pass.
 */
async function awaitClaim({ report }: Trying, state: State, { lab, timeout }: CanaryClient): Promise<void> {
  const isHealthy = state.reach === undefined;
  const isClaim = () => {
    const now = canWrite(lab.view, []);
    return lab.isSteady && (now.can || (!isHealthy && now.cause !== 'unknown'));
  };
  if (await lab.until(timeout, isClaim)) return;
  const happened = lab.isSteady ? headlineWords(lab) : `it keeps changing, now ${headlineWords(lab)}`;
  report({ what: 'read the verdict', claimed: 'it is steady', happened, result: isHealthy ? 'failed' : 'warning' });
}

/** The rounds that are still to do. Reports those that are left out, and adds them to `done`. */
function openRounds(trying: Trying, state: State, client: CanaryClient, done: Set<string>): readonly Round[] {
  const { lab, roles } = client;
  if (!canWrite(lab.view, []).can) return [];
  return roundsIn(roles, lab.verdict.margin).filter(({ label, nodes }) => {
    // The client needs a node.
    if (done.has(label) || lab.members.length <= nodes.length) return false;
    const isPromised = canWrite(lab.view, nodes).can;
    const same = trying.tried.get(keyOfKill(state, client, nodes));
    if (same === undefined && (isPromised || !trying.quick)) return true;
    done.add(label);
    trying.report({
      what: `kill ${listed(nodes.map((node) => roles.named(node)))}`,
      claimed: isPromised ? 'writes go on' : 'writes stop',
      happened: same === undefined ? 'not in a quick run' : `see ${same}`,
      result: 'skipped',
    });
    return false;
  });
}
