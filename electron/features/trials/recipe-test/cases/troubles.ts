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

/** A case for each trouble, which judges the lab by the laws in docs/headline.md. */
export const troubleCases = (troubles: readonly Trouble[]): readonly Case[] =>
  troubles.map((trouble) => ({
    id: `troubles/${trouble.name}`,
    title: trouble.title,
    run: (trying) => tryTrouble(trying, trouble),
  }));

async function tryTrouble(given: Trying, trouble: Trouble): Promise<void> {
  const { bench, recipe } = given;
  let hasFailed = false;
  const report: Trying['report'] = (check) => {
    hasFailed ||= check.result === 'failed';
    given.report(check);
  };
  const trying = { ...given, report };
  const shape = shapeOf(recipe, trouble.nodes, trouble.settings);
  const client = await writtenLab(trying, shape);
  const repaired = await runScripted(client, {
    schedule: () => stageForRepair(trying, client, trouble),
    undo: async (lab) => {
      if (lab === null) return false;
      if (trouble.mend !== undefined) await lab.moves.make(trouble.mend);
      const check = await followAdvice(trying, lab.user, client, trouble.mend !== undefined);
      report(check);
      client.lab.forgetFaults();
      return check.result !== 'failed';
    },
    check: async (lab) => {
      const lost = await client.whyNotListed([
        ...client.rows,
        ...(lab?.user.hasForced === false ? lab.acknowledged : []),
      ]);
      report(checkOf('law 1: list', 'all acknowledged writes are there', lost, client.lastFailure));
    },
  });
  if (hasFailed) return;
  if (repaired === null || trouble.leavesNoTrace !== true) await bench.discard();
  if (repaired?.hasVictim !== true || trying.skipsSlowKills) return;
  // The kill would have changed what the advice is about, so the trouble is staged again for it.
  const second = await writtenLab(trying, shape);
  if ((await stage({ ...trying, witness: () => undefined }, second, trouble, true)) !== null)
    await tryAllowedLoss(trying, second);
  if (!hasFailed) await bench.discard();
}

/** @returns null if there is nothing to repair: the trouble has failed, does no harm, or has a sequel */
async function stageForRepair(trying: Trying, client: CanaryClient, trouble: Trouble) {
  const staged = await stage(trying, client, trouble);
  if (staged === null) return null;
  const { view, verdict } = client.lab;
  if (trouble.sequel !== undefined) {
    // The last one has reached every copy that counts.
    if (canWrite(view, []).can) for (const n of staged.acknowledged.slice(-1)) client.rows.add(n);
    await runSequel(trying, staged, staged.moves);
    return null;
  }
  if (!verdict.healthy || verdict.mark !== 'ok') return { ...staged, hasVictim: victimIn(client) !== undefined };
  trying.report(checkOf('law 2: work on each node', 'it gets done', await whyNoWork(client), client.lastFailure));
  await tryAllowedLoss(trying, client);
  return null;
}

/**
 * Stages a trouble in a healthy lab, and judges what is shown.
 * @param isAgain only reports failures
 * @returns null if it cannot go on
 */
async function stage(trying: Trying, client: CanaryClient, trouble: Trouble, isAgain = false) {
  const { report, note } = trying;
  const { leader, followers } = client.roles;
  const cast = new Cast(client.lab.view, { leader, followers });
  trying.witness({ is: 'healthy', view: client.lab.view, leader, followers });
  const user = await User.of(client.lab, trouble.loses);
  const moves = new Moves(user, cast, note);
  if (!(await moves.make(trouble.stage))) {
    report({ what: 'stage it', claimed: 'it can be staged', happened: 'not in this lab', result: 'skipped' });
    return null;
  }
  client.slowdown = trouble.slowdown ?? 1;
  const lab: Staged = { trouble, cast, client };
  const { checks, acknowledged } = await judgeState(trying, lab);
  for (const check of checks) if (!isAgain || check.result === 'failed') report(check);
  if (worstOf(checks) === 'failed') return null;
  if (!isAgain) report(await judgeFirstLook(trying, lab));
  return { ...lab, user, moves, acknowledged };
}

/** A node that still works, and that the headline says the lab can lose. The leader is the hardest. */
function victimIn({ lab, roles }: CanaryClient): string | undefined {
  const working = [roles.leader ?? [], roles.followers].flat();
  return lab.members.length < 2 ? undefined : working.find((node) => lab.verdict.expendable.includes(node));
}

async function tryAllowedLoss(trying: Trying, client: CanaryClient): Promise<void> {
  const victim = victimIn(client);
  if (victim === undefined) return;
  const before = shownLines(client).slice(1);
  const report: Trying['report'] = (check) =>
    trying.report({ ...check, what: `law 2: ${check.what}`, details: [...(check.details ?? []), ...before] });
  await tryLoss({ ...trying, report }, client, 'kill', [victim]);
}
