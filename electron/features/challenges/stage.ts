import { LabError } from '../../../shared/errors.ts';
import { whyUnhealthy } from '../../../shared/verdict/health.ts';
import { allEnded } from '../../lib/all-ended.ts';
import type { Trouble } from '../../core/recipes/troubles/trouble.ts';
import type { TestedLab } from '../trials/scripted/tested-lab.ts';
import type { Tested } from '../trials/scripted/tested.ts';
import { Cast } from '../trials/scripted/cast.ts';
import { Moves } from '../trials/scripted/moves.ts';
import { User } from '../trials/scripted/user.ts';
import { CanaryClient } from '../trials/scripted/canary-client.ts';
import type { Task } from './choose.ts';
import { diagnose, reportOf, unnoticed } from './diagnose.ts';
import type { SetUp, StagedTrouble } from './record.ts';
import { standingOf } from './standing.ts';

/** In ms, before the factor of the lab. */
const limits = {
  /** For a new lab to become healthy, and beyond `failover` for a trouble to be shown. */
  notice: 60_000,
  /** After which a trouble that may be harmless counts as that. */
  harmless: 15_000,
} as const;

/**
 * Writes data to a new lab, and stages the first task that does harm. A warning can take half a minute, so it is only
 * awaited if the report or the next trouble depends on it. Otherwise the result has `noticeBy`.
 * @throws LabError 'step/timeout' | 'command/*' | 'cancelled'
 */
export async function stage(tested: Tested, lab: TestedLab, tasks: readonly Task[]): Promise<SetUp> {
  const whyNot = () => whyUnhealthy({ ...lab.view, warnings: [] });
  if (!(await lab.until(limits.notice * lab.factor, () => whyNot() === null)))
    throw new LabError('step/timeout', `The new lab does not work: ${whyNot()}.`);
  const before = standingOf(lab.view);
  const client = new CanaryClient(tested, lab);
  const [user, rows] = await Promise.all([User.of(lab), writeData(client)]);
  for (const task of tasks) {
    const cast = new Cast(lab.view, client.roles);
    const troubles: StagedTrouble[] = [];
    for (const trouble of task) {
      const staged = await stageOne(client, user, cast, trouble, trouble !== task.at(-1) || !isCertain(trouble));
      if (staged === null) break;
      troubles.unshift(staged);
    }
    const last = task[troubles.length - 1];
    if (last !== undefined && troubles.length === task.length) {
      const more = task.length > 1 ? ' Something else is wrong, too.' : '';
      return {
        report: `${reportOf(lab.view, last, cast, before)}${more}`,
        series: client.drill,
        rows,
        before,
        troubles,
        ...(isCertain(last) && { noticeBy: Date.now() + noticeLimit(client) }),
      };
    }
    if (whyUnhealthy(lab.view) !== null) break;
  }
  throw withoutEffect();
}

/** The error for a trouble whose warning does not come. */
export const withoutEffect = (): LabError =>
  new LabError('step/timeout', 'The trouble has not had the effect that its recipe describes.', {
    fix: 'Try another seed. The test of the recipe says what is wrong with a trouble.',
  });

/** One write from each node, which all copies have. @returns their numbers */
async function writeData(client: CanaryClient): Promise<readonly number[]> {
  const failed = () =>
    new LabError('command/failed', 'The data of the challenge could not be written.', {
      detail: client.lastFailure.join('\n'),
    });
  if ((await client.succeed('prepare')) === null) throw failed();
  const rows: number[] = [];
  const writeOn = async (node: string) => {
    const n = await client.write([node]);
    if (n === null) throw failed();
    rows.push(n);
  };
  await allEnded(client.lab.members.map(writeOn));
  if ((await client.lacking(rows.at(-1) ?? 0)).length > 0) throw failed();
  return rows;
}

/** Whether its report is true without a look at the lab. */
const isCertain = ({ challenge, mayHeal }: Trouble): boolean => challenge?.report != null && mayHeal !== true;

const noticeLimit = ({ lab, failover }: CanaryClient): number => failover + limits.notice * lab.factor;

/** Null if it has no effect here, or no repair is known. @param waits for its warning */
async function stageOne(
  client: CanaryClient,
  user: User,
  cast: Cast,
  trouble: Trouble,
  waits: boolean,
): Promise<StagedTrouble | null> {
  const { lab } = client;
  const { says, mayHeal, stage: moves } = trouble;
  if (says === null || !(await new Moves(user, cast, () => undefined).make(moves))) return null;
  const known = unnoticed(lab.view, trouble, cast, user.recipe.actions);
  if (!waits) return known;
  const began = Date.now();
  const staged = () => diagnose(lab.view, trouble, known, user.recipe.actions);
  const hasHealed = () => mayHeal === true && lab.verdict.healthy && Date.now() - began > limits.harmless * lab.factor;
  await lab.until(noticeLimit(client), () => staged() !== null || hasHealed());
  return staged();
}
