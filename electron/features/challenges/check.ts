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
 * Milliseconds for a repair that was just made to take effect. It is longer than the time for which a verdict has to be
 * steady.
 */
const repairGraceMs = 5000;

type Finding = Pick<Goal, 'isMet' | 'seen'>;

const unknown: Finding = { isMet: null, seen: '' };
const finding = (wrong: string | null): Finding => ({ isMet: wrong === null, seen: wrong ?? '' });

/** What solves a challenge. Without findings, nothing is checked yet. */
export function goalsOf({ margin }: Standing, found: Partial<Record<Goal['id'], Finding>> = {}): readonly Goal[] {
  const texts = {
    client: 'A client on each node gets its work done',
    margin:
      margin === 0
        ? 'Every node does its part again'
        : `Every node does its part, and the lab can lose any ${margin} ${plural(margin, 'node', 'nodes')} again`,
    data: 'The data from before is still there',
  };
  return (['client', 'margin', 'data'] as const).map((id) => ({ id, text: texts[id], ...(found[id] ?? unknown) }));
}

/** Tries the goals in the lab as it is now, however it was repaired. @throws LabError 'cancelled' | 'engine/*' */
export async function check(subject: Subject, lab: TestedLab, setUp: SetUp): Promise<readonly Goal[]> {
  const client = new CanaryClient(subject.tested, lab);
  const { goals } = await runScripted(client, {
    schedule: () => tryGoals(subject, client, setUp),
    // It is the learner who ends the faults.
    undo: ({ clientsWork }) => Promise.resolve(clientsWork),
  });
  return goals;
}

async function tryGoals(subject: Subject, client: CanaryClient, setUp: SetUp) {
  const { lab } = client;
  const whyNot = () => whyWeaker(lab.view, setUp.before) ?? whyStillWrong(subject, lab, setUp);
  const [works] = await Promise.all([
    worksAtOnce(client),
    lab.until(repairGraceMs * lab.factor, () => lab.isSteady && whyNot() === null),
  ]);
  // A client can need a moment to find a server that has just returned.
  const isDone = works || (whyNot() === null && (await whyNoWork(client)) === null);
  const writes = canWrite(lab.view, []);
  const isSplit = !writes.can && writes.cause === 'split';
  const data = await findData(client, setUp, isDone);
  const goals = goalsOf(setUp.before, {
    client: finding(isSplit ? 'Clients do not all write to the same copy.' : isDone ? null : 'At least one fails.'),
    margin: finding(whyNot() ?? (lab.isSteady ? null : 'The cluster has not come to rest yet.')),
    data,
  });
  return { goals, clientsWork: isDone };
}

/**
 * Some troubles take away a spare that no count shows, e.g. a second northd, and a node that was added can hide a
 * broken one in the counts.
 */
function whyStillWrong({ troubles }: Subject, { view }: TestedLab, setUp: SetUp): string | null {
  const isLeft = setUp.troubles.some(({ cause, about }) =>
    troubles.some((trouble) => trouble.name === cause.name && warningsAbout(view, trouble, about).length > 0),
  );
  // A warning can lack its quote for a moment, and is then not recognized. The lab was healthy in this sense before its
  // trouble.
  const isSound = whyUnhealthy({ ...view, warnings: [] }) === null;
  return isLeft || !isSound ? 'Something is still wrong.' : null;
}

async function worksAtOnce(client: CanaryClient): Promise<boolean> {
  const { members } = client.lab;
  const [first] = members;
  if (first === undefined) return false;
  // It makes a table again that the learner has dropped, so that the data counts as erased, and not as unknown.
  await client.run('prepare', first);
  const worksOn = async (node: string) =>
    (await client.run('write', node, { n: client.next() })).exitCode === 0 &&
    (await client.run('works', node)).exitCode === 0;
  return (await Promise.all(members.map(worksOn))).every(Boolean) && writesWorkAgain(client);
}

/** @param clientsWork if not, a list may come from a node outside the cluster, and proves no loss */
async function findData(client: CanaryClient, { series, rows }: SetUp, clientsWork: boolean): Promise<Finding> {
  const results = await Promise.all(client.lab.members.map((node) => client.run('list', node)));
  const lacking = results
    .filter(({ exitCode }) => exitCode === 0)
    .map(({ stdout }) => readList(stdout).get(series))
    .map((found) => rows.filter((n) => found?.has(n) !== true).length);
  const fewest = Math.min(...lacking);
  if (lacking.length > 0 && lacking.every((count) => count === 0)) return finding(null);
  if (!clientsWork || fewest === 0 || lacking.length === 0)
    return { isMet: null, seen: 'Not every client can read it.' };
  return finding(
    `Your repair has erased data: ${fewest} of ${rows.length} entries from before ${plural(fewest, 'is', 'are')} gone.`,
  );
}
