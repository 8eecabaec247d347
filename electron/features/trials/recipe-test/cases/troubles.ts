import type { Trouble } from '../../../../core/recipes/troubles/trouble.ts';
import { checkOf, type Case, type Trying } from '../case.ts';
import { shapeOf } from '../../scripted/shape.ts';
import { worstOf } from '../report.ts';
import { Cast } from '../../scripted/cast.ts';
import { followAdvice } from '../troubles/follow-advice.ts';
import { judgeFirstLook } from '../troubles/judge-first-look.ts';
import { judgeState, shownLines, type Staged } from '../troubles/judge-state.ts';
import { Moves } from '../../scripted/moves.ts';
import { User } from '../../scripted/user.ts';
import type { CanaryClient } from '../../scripted/canary-client.ts';
import { tryLoss, writtenLab } from '../writing/faults.ts';
import { runSequel } from '../troubles/sequel.ts';
import { canWrite } from '../../../../../shared/verdict/can-write.ts';
import { runScripted } from '../../scripted/run-scripted.ts';
import { whyNoWork } from '../../scripted/client-works.ts';

/**
 * Returns a recipe-test case for each trouble. A case stages the trouble, judges what the lab shows by the six laws
 * (docs/headline.md), follows the suggested repair, and checks that no write is lost.
 */
export const troubleCases = (troubles: readonly Trouble[]): readonly Case[] =>
  troubles.map((trouble) => ({
    id: `troubles/${trouble.name}`,
    title: trouble.title,
    run: (context) => tryTrouble(context, trouble),
  }));

async function tryTrouble(baseContext: Trying, trouble: Trouble): Promise<void> {
  const { bench, recipe } = baseContext;
  let hasFailed = false;
  const report: Trying['report'] = (check) => {
    hasFailed ||= check.result === 'failed';
    baseContext.report(check);
  };
  const context = { ...baseContext, report };
  const shape = shapeOf(recipe, trouble.nodes, trouble.settings);
  const client = await writtenLab(context, shape);
  const repaired = await runScripted(client, {
    schedule: () => stageForRepair(context, client, trouble),
    undo: async (lab) => {
      if (lab === null) return false;
      if (trouble.mend !== undefined) await lab.moves.make(trouble.mend);
      const check = await followAdvice(context, lab.user, client, trouble.mend !== undefined);
      report(check);
      client.lab.forgetFaults();
      return check.result !== 'failed';
    },
    check: async (lab) => {
      const lossFailure = await client.whyNotListed([
        ...client.rows,
        ...(lab?.user.hasForced === false ? lab.acknowledged : []),
      ]);
      report(checkOf('law 1: list', 'all acknowledged writes are there', lossFailure, client.lastFailure));
    },
  });
  if (hasFailed) return;
  if (repaired === null || trouble.leavesNoTrace !== true) await bench.discard();
  if (repaired?.hasVictim !== true || context.skipsSlowKills) return;
  // Test the kill that the headline allows in a second staging, because it would have changed the state that the repair
  // advice was about.
  const secondClient = await writtenLab(context, shape);
  if ((await stageTrouble({ ...context, witness: () => undefined }, secondClient, trouble, true)) !== null)
    await tryAllowedLoss(context, secondClient);
  if (!hasFailed) await bench.discard();
}

/**
 * Stages a trouble, and returns it for the repair.
 * @returns null if there is nothing to repair: a check has failed, the trouble does no harm, or it has a `sequel`
 *   instead of a repair
 */
async function stageForRepair(context: Trying, client: CanaryClient, trouble: Trouble) {
  const staged = await stageTrouble(context, client, trouble);
  if (staged === null) return null;
  const { view, verdict } = client.lab;
  if (trouble.sequel !== undefined) {
    // Expect the last acknowledged write from here on, since it has reached every replica that counts.
    if (canWrite(view, []).can) for (const n of staged.acknowledged.slice(-1)) client.rows.add(n);
    await runSequel(context, staged, staged.moves);
    return null;
  }
  if (!verdict.healthy || verdict.mark !== 'ok')
    return { ...staged, hasVictim: findExpendableNode(client) !== undefined };
  context.report(checkOf('law 2: work on each node', 'it gets done', await whyNoWork(client), client.lastFailure));
  await tryAllowedLoss(context, client);
  return null;
}

/**
 * Stages a trouble in a healthy lab, and judges the headline and the warnings.
 * @param isSecondStaging if true, only failures are reported
 * @returns null if the trouble cannot be staged, or a check has failed
 */
async function stageTrouble(context: Trying, client: CanaryClient, trouble: Trouble, isSecondStaging = false) {
  const { report, note } = context;
  const { leader, followers } = client.roles;
  const cast = new Cast(client.lab.view, { leader, followers });
  context.witness({ is: 'healthy', view: client.lab.view, leader, followers });
  const user = await User.of(client.lab, trouble.loses);
  const moves = new Moves(user, cast, note);
  if (!(await moves.make(trouble.stage))) {
    report({ what: 'stage it', claimed: 'it can be staged', happened: 'not in this lab', result: 'skipped' });
    return null;
  }
  client.slowdown = trouble.slowdown ?? 1;
  const lab: Staged = { trouble, cast, client };
  const { checks, acknowledged } = await judgeState(context, lab);
  for (const check of checks) if (!isSecondStaging || check.result === 'failed') report(check);
  if (worstOf(checks) === 'failed') return null;
  if (!isSecondStaging) report(await judgeFirstLook(context, lab));
  return { ...lab, user, moves, acknowledged };
}

/** Returns a working node that the headline says the lab can lose. Prefers the leader, as the hardest test. */
function findExpendableNode({ lab, roles }: CanaryClient): string | undefined {
  const working = [roles.leader ?? [], roles.followers].flat();
  return lab.members.length < 2 ? undefined : working.find((node) => lab.verdict.expendable.includes(node));
}

async function tryAllowedLoss(context: Trying, client: CanaryClient): Promise<void> {
  const victim = findExpendableNode(client);
  if (victim === undefined) return;
  const warningsBeforeKill = shownLines(client).slice(1);
  const report: Trying['report'] = (check) =>
    context.report({
      ...check,
      what: `law 2: ${check.what}`,
      details: [...(check.details ?? []), ...warningsBeforeKill],
    });
  await tryLoss({ ...context, report }, client, 'kill', [victim]);
}
