import type { Trouble } from '../../../recipes/troubles/trouble.ts';
import { checkOf, type Case, type Trying } from '../case.ts';
import { shapeOf } from '../lab/shape.ts';
import { worstOf } from '../report.ts';
import { Cast } from '../troubles/cast.ts';
import { followAdvice, whyNoWork } from '../troubles/follow-advice.ts';
import { judgeFirstLook } from '../troubles/judge-first-look.ts';
import { judgeState, shownLines, type Staged } from '../troubles/judge-state.ts';
import { Moves } from '../troubles/moves.ts';
import { User } from '../troubles/user.ts';
import type { CanaryClient } from '../writing/canary-client.ts';
import { tryLoss, writtenLab } from '../writing/faults.ts';
import { runSequel } from '../troubles/sequel.ts';
import { canWrite } from '../../../../shared/verdict/can-write.ts';

/** A case for each trouble, which judges the lab by the laws in docs/headline.md. */
export const troubleCases = (troubles: readonly Trouble[]): readonly Case[] =>
  troubles.map((trouble) => ({
    id: `troubles/${trouble.name}`,
    title: trouble.title,
    run: (trying) => tryTrouble(trying, trouble),
  }));

async function tryTrouble(trying: Trying, trouble: Trouble): Promise<void> {
  const { bench, report } = trying;
  const first = await staged(trying, trouble);
  if (first === null) return;
  const { client, acknowledged } = first;
  if (trouble.sequel !== undefined) {
    // The last one has reached every copy that counts.
    if (canWrite(client.lab.view, []).can) for (const n of acknowledged.slice(-1)) client.rows.add(n);
    await runSequel(trying, first, first.moves);
    return bench.discard();
  }
  const hasVictim = victimIn(client) !== undefined;
  if (client.lab.verdict.healthy && client.lab.verdict.mark === 'ok') {
    report(checkOf('law 2: work on each node', 'it gets done', await whyNoWork(client), client.lastFailure));
    await tryAllowedLoss(trying, client);
    return bench.discard();
  }
  if (trouble.mend !== undefined) await first.moves.make(trouble.mend);
  const repaired = await followAdvice(trying, first.user, client, trouble.mend !== undefined);
  report(repaired);
  if (repaired.result === 'failed') return;
  client.lab.forgetFaults();
  const lost = await client.whyNotListed([...client.rows, ...(first.user.hasForced ? [] : acknowledged)]);
  report(checkOf('law 1: list', 'all acknowledged writes are there', lost, client.lastFailure));
  if (lost !== null) return;
  if (trouble.leavesNoTrace !== true) await bench.discard();
  // The kill would have changed what the advice is about, so the trouble is staged again for it.
  const second =
    hasVictim && !trying.stagesOnce ? await staged({ ...trying, witness: () => undefined }, trouble, true) : null;
  if (second === null) return;
  await tryAllowedLoss(trying, second.client);
  await bench.discard();
}

/** Stages a trouble in a healthy lab, and judges what is shown. @param isAgain only reports failures @returns null if it cannot go on */
async function staged(trying: Trying, trouble: Trouble, isAgain = false) {
  const { recipe, bench, report, note } = trying;
  const client = await writtenLab(trying, shapeOf(recipe, trouble.nodes, trouble.settings));
  const { leader, followers } = client.roles;
  const cast = new Cast(client.lab.view, { leader, followers });
  trying.witness({ is: 'healthy', view: client.lab.view, leader, followers });
  const user = await User.of(client.lab, trouble.loses);
  const moves = new Moves(user, cast, note);
  if (!(await moves.make(trouble.stage))) {
    report({ what: 'stage it', claimed: 'it can be staged', happened: 'not in this lab', result: 'skipped' });
    await bench.discard();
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
