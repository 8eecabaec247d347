import { commandOf, type Remedy } from '../../../../../shared/verdict/remedy.ts';
import { checkOf, type Trying } from '../case.ts';
import type { Check } from '../report.ts';
import type { CanaryClient } from '../../scripted/canary-client.ts';
import { shownLines } from './judge-state.ts';
import type { User } from '../../scripted/user.ts';
import { whyNoWork } from '../../scripted/client-works.ts';

/** Milliseconds for a repair to work, before one is followed that has only been offered since. */
const repairGraceMs = 30_000;

/** More repairs than one for each service of three nodes lead nowhere. */
const mostRepairs = 10;

/**
 * Follows the first repair that is offered, and then the next one, until the lab works as it did after its deploy.
 * @param isMended the user has just done what the advice said in words
 * @throws LabError of a repair that fails
 */
export async function followAdvice(
  { bench, note, witness }: Trying,
  user: User,
  client: CanaryClient,
  isMended: boolean,
): Promise<Check> {
  const { lab } = user;
  const lineOf = (remedy: Remedy) => commandOf(lab.name, remedy);
  const followed: string[] = [];
  const next = () => user.offered.find((remedy) => !followed.includes(lineOf(remedy)));
  let isDue: (remedy: Remedy) => boolean = () => !isMended;
  let since = Date.now();
  const isBack = () => lab.isSteady && bench.missing(lab) === null;
  const isNext = () => {
    const remedy = lab.isSteady ? next() : undefined;
    return remedy !== undefined && (isDue(remedy) || Date.now() - since > repairGraceMs * lab.factor);
  };
  while (followed.length < mostRepairs) {
    await lab.until(bench.recovery * lab.factor, () => isBack() || isNext());
    const remedy = isBack() ? undefined : next();
    if (remedy === undefined) break;
    followed.push(lineOf(remedy));
    witness({ is: 'before repair', view: lab.view, command: lineOf(remedy) });
    // The same fault on another node has a repair of its own, and a node that was removed is replaced.
    const others = user.offered.map(lineOf);
    note(`law 5: ${lineOf(remedy)}`);
    await user.follow(remedy);
    since = Date.now();
    isDue = (one) => one.do === 'add-member' || others.includes(lineOf(one));
  }
  const done = [...(isMended ? ['mend'] : []), ...followed.map((line) => line.replaceAll(` ${lab.name}`, ' LAB'))];
  const { view } = lab;
  const wrong = bench.missing(lab) ?? (await whyNoWork(client));
  if (wrong === null) witness({ is: 'repaired', view });
  const what = `law 5: ${done.join('; ') || 'follow the advice'}`;
  const happened = wrong !== null && done.length === 0 ? 'no repair is offered' : wrong;
  return checkOf(what, 'the lab is healthy, and works', happened, [...shownLines(client), ...client.lastFailure]);
}
