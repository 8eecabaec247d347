import { formatList, plural } from '../../../shared/text/sentences.ts';
import { CanaryClient } from '../trials/scripted/canary-client.ts';
import { waitUntilWritesWork } from '../trials/scripted/client-works.ts';
import { findClientFailure } from './client-failure.ts';
import { runWithControl } from './control.ts';
import { toFinding, type Finding } from './finding.ts';
import type { LoseNodes } from './loss-tests.ts';
import type { ChallengeSetUp, LabRedundancy } from './record.ts';

/** The time for the lab to recover from a loss, before it is multiplied by the timeout factor. */
const recoveryTimeoutMs = 120_000;

/**
 * Returns the sets of nodes whose loss a check tests. Each node that the headline says the lab can lose is in one of
 * them, and each set is as large as the challenge's goal demands. The leader comes last, so that one failover is
 * enough.
 */
export function listAllowedLosses(
  { lab, roles }: Pick<CanaryClient, 'lab' | 'roles'>,
  { margin }: Pick<LabRedundancy, 'margin'>,
): readonly (readonly string[])[] {
  const { expendable } = lab.headline;
  const nodes = expendable.toSorted((a, b) => Number(a === roles.leader) - Number(b === roles.leader));
  const size = Math.max(1, margin);
  return Array.from({ length: Math.ceil(nodes.length / size) }, (_, index) =>
    nodes.slice(0, (index + 1) * size).slice(-size),
  );
}

interface LossPlan {
  readonly losses: readonly (readonly string[])[];
  readonly loseNodes: LoseNodes;
  /** Whether the lab is as good as it was before the loss. */
  readonly isRecovered: () => boolean;
  readonly setUp: Pick<ChallengeSetUp, 'series' | 'rows'>;
}

/**
 * Takes each set of nodes out of the lab in turn, and checks that the clients on the other nodes work and find the
 * earlier data. This finds what the headline does not know, such as a client that only has the address of one server.
 * It stops at the first loss that the lab does not survive.
 * @throws LabError 'cancelled' | 'engine/*'; that of {@link runWithControl}
 */
export async function testLosses(client: CanaryClient, plan: LossPlan): Promise<Finding> {
  const { lab } = client;
  for (const lost of plan.losses) {
    const survivors = lab.clientNodes.filter((node) => !lost.includes(node));
    const { result: finding, hasRecovered } = await plan.loseNodes(lost, {
      whileLost: () => runWithControl(lab, survivors, () => checkSurvivors(client, survivors, plan.setUp)),
      isRecovered: plan.isRecovered,
      recoveryTimeoutMs: recoveryTimeoutMs * lab.timeoutFactor,
    });
    const names = formatList(lost);
    if (finding.isMet !== true) return { ...finding, seen: `Without ${names}, it does not go on. ${finding.seen}` };
    if (!hasRecovered)
      return {
        isMet: null,
        seen: `It went on without ${names}, but ${plural(lost.length, 'that node has', 'these nodes have')} not rejoined yet.`,
      };
  }
  return toFinding(null);
}

async function checkSurvivors(
  client: CanaryClient,
  survivors: readonly string[],
  { series, rows }: LossPlan['setUp'],
): Promise<Finding> {
  const { lab, recipe, scripts } = client;
  // `works` needs all nodes. A second client runs its replacement, but only `client` writes.
  const worker = new CanaryClient({ ...recipe, canary: { ...scripts, works: scripts.worksOnSurvivor ?? ':' } }, lab);
  // A client may only look for another server after a timeout of its own, so allow twice the time of a failover.
  const failed = await findClientFailure(client, survivors, 2 * client.timeoutMs, worker);
  if (failed !== null) return { isMet: false, seen: `${failed.summary}.`, failure: failed.failure };
  if (!(await waitUntilWritesWork(client))) return toFinding('Writes keep pausing.');
  const dataProblem = await new CanaryClient(recipe, lab, series).describeLostWrites(rows, survivors);
  return toFinding(dataProblem === null ? null : 'Clients cannot read all the data from before.');
}
