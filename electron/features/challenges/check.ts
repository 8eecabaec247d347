import type { Goal } from '../../../shared/model/challenge.ts';
import { plural } from '../../../shared/text/sentences.ts';
import { canWrite } from '../../../shared/verdict/can-write.ts';
import { whyUnhealthy } from '../../../shared/verdict/health.ts';
import { readList } from '../../core/recipe-folders/client/script-client.ts';
import type { TestedLab } from '../trials/scripted/tested-lab.ts';
import { whyNoWork, writesWorkAgain } from '../trials/scripted/client-works.ts';
import { runScripted } from '../trials/scripted/run-scripted.ts';
import { CanaryClient } from '../trials/scripted/canary-client.ts';
import { warningsAbout } from './diagnose.ts';
import type { SetUp, Standing } from './record.ts';
import { whyWeaker } from './standing.ts';
import type { Subject } from './subject.ts';

/**
 * The time for a repair that was just made to take effect. It is longer than the time for which a headline has to be
 * stable.
 */
const repairGraceMs = 5000;

type Finding = Pick<Goal, 'isMet' | 'seen'>;

const unchecked: Finding = { isMet: null, seen: '' };
const toFinding = (problem: string | null): Finding => ({ isMet: problem === null, seen: problem ?? '' });

/**
 * Returns the three goals that solve a challenge: clients work, the fault tolerance is back, and no data is lost. A
 * goal without a finding is unchecked.
 */
export function goalsOf({ margin }: Standing, findings: Partial<Record<Goal['id'], Finding>> = {}): readonly Goal[] {
  const texts = {
    client: 'A client on each node gets its work done',
    margin:
      margin === 0
        ? 'Every node does its part again'
        : `Every node does its part, and the lab can lose any ${margin} ${plural(margin, 'node', 'nodes')} again`,
    data: 'The data from before is still there',
  };
  return (['client', 'margin', 'data'] as const).map((id) => ({ id, text: texts[id], ...(findings[id] ?? unchecked) }));
}

/**
 * Tests a challenge's goals against the lab's current state, however the learner has repaired it.
 * @throws LabError 'cancelled' | 'engine/*'
 */
export async function check(subject: Subject, lab: TestedLab, setUp: SetUp): Promise<readonly Goal[]> {
  const client = new CanaryClient(subject.tested, lab);
  const { goals } = await runScripted(client, {
    schedule: () => tryGoals(subject, client, setUp),
    // There is nothing to undo, since the learner ends the faults. The test rows are only removed if clients work.
    undo: ({ clientsWork }) => Promise.resolve(clientsWork),
  });
  return goals;
}

async function tryGoals(subject: Subject, client: CanaryClient, setUp: SetUp) {
  const { lab } = client;
  const describeProblem = () => whyWeaker(lab.view, setUp.before) ?? describeRemainingTrouble(subject, lab, setUp);
  const [works] = await Promise.all([
    doClientsWorkImmediately(client),
    lab.until(repairGraceMs * lab.factor, () => lab.isSteady && describeProblem() === null),
  ]);
  // Retry after a first failure, because a client can need a moment to find a server that has just returned.
  const doClientsWork = works || (describeProblem() === null && (await whyNoWork(client)) === null);
  const writes = canWrite(lab.view, []);
  const isSplit = !writes.can && writes.cause === 'split';
  const data = await checkEarlierData(client, setUp, doClientsWork);
  const goals = goalsOf(setUp.before, {
    client: toFinding(
      isSplit ? 'Clients do not all write to the same copy.' : doClientsWork ? null : 'At least one fails.',
    ),
    margin: toFinding(describeProblem() ?? (lab.isSteady ? null : 'The cluster has not come to rest yet.')),
    data,
  });
  return { goals, clientsWork: doClientsWork };
}

/**
 * Returns a message if the trouble's warning is still there or the lab is unhealthy, and otherwise null. Counting
 * members is not enough: some troubles remove a spare that no count shows, e.g. a second northd, and an added node can
 * hide a broken one.
 */
function describeRemainingTrouble({ troubles }: Subject, { view }: TestedLab, setUp: SetUp): string | null {
  const hasTroubleWarning = setUp.troubles.some(({ cause, about }) =>
    troubles.some((trouble) => trouble.name === cause.name && warningsAbout(view, trouble, about).length > 0),
  );
  // Also check the general health, because a warning can briefly lack its quote, and is then not recognised. The lab
  // was healthy in this sense before its trouble.
  const isSound = whyUnhealthy({ ...view, warnings: [] }) === null;
  return hasTroubleWarning || !isSound ? 'Something is still wrong.' : null;
}

async function doClientsWorkImmediately(client: CanaryClient): Promise<boolean> {
  const { members } = client.lab;
  const [first] = members;
  if (first === undefined) return false;
  // `prepare` recreates a table that the learner has dropped, so that the data counts as erased, and not as unknown.
  await client.run('prepare', first);
  const worksOn = async (node: string) =>
    (await client.run('write', node, { n: client.next() })).exitCode === 0 &&
    (await client.run('works', node)).exitCode === 0;
  return (await Promise.all(members.map(worksOn))).every(Boolean) && writesWorkAgain(client);
}

/**
 * Checks that the rows written before the trouble still exist.
 * @param clientsWork if false, a listing may come from a node outside the cluster, and proves no loss
 */
async function checkEarlierData(client: CanaryClient, { series, rows }: SetUp, clientsWork: boolean): Promise<Finding> {
  const results = await Promise.all(client.lab.members.map((node) => client.run('list', node)));
  const missingCounts = results
    .filter(({ exitCode }) => exitCode === 0)
    .map(({ stdout }) => readList(stdout).get(series))
    .map((storedRows) => rows.filter((n) => storedRows?.has(n) !== true).length);
  const fewestMissing = Math.min(...missingCounts);
  if (missingCounts.length > 0 && missingCounts.every((count) => count === 0)) return toFinding(null);
  if (!clientsWork || fewestMissing === 0 || missingCounts.length === 0)
    return { isMet: null, seen: 'Not every client can read it.' };
  return toFinding(
    `Your repair has erased data: ${fewestMissing} of ${rows.length} entries from before ${plural(fewestMissing, 'is', 'are')} gone.`,
  );
}
