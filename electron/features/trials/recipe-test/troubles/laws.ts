import type { LabView } from '../../../../../shared/model/lab.ts';
import { canWrite } from '../../../../../shared/verdict/can-write.ts';
import type { Claim, Trouble } from '../../../../core/recipes/troubles/trouble.ts';
import { headlineOf } from '../../checks/prediction.ts';
import { writesWork } from '../../checks/writes-work.ts';
import type { WriteWindow } from '../moment.ts';
import { checkOf } from '../case.ts';
import type { Check } from '../report.ts';
import type { Tested } from '../../scripted/tested.ts';
import { expectedWords, isExpected } from '../writing/expected.ts';
import type { Cast } from '../../scripted/cast.ts';
import { isSaid, saysWords, wrongQuote } from '../../scripted/judge-warnings.ts';

// The checks of a trouble against the six laws (docs/headline.md). They need no lab, so they judge a recording exactly
// as they judge a live trouble.

/** Writes count as stopped if none was acknowledged for this long. */
export const outageMs = 6000;

/** Compares the warnings and the headline with what a trouble expects. */
export function judgeView(view: LabView, recipe: Tested, trouble: Trouble, cast: Cast): readonly Check[] {
  const { expect = null, claims = [] } = trouble;
  const headline =
    expect === null ? [] : [{ text: expectedWords(expect), holds: () => isExpected(recipe, view, expect) }];
  return [judgeWarnings(view, trouble, cast), ...judgeClaims(view, [...headline, ...claims], cast)];
}

/** Returns a check for each claim that a trouble makes about the view. */
export const judgeClaims = (view: LabView, claims: readonly Claim[], cast: Cast): readonly Check[] =>
  claims.map((claim) =>
    checkOf(
      'read the verdict',
      claim.text,
      claim.holds(view, (who) => cast.nodes(who)) ? null : `"${headlineOf(view).text}"`,
    ),
  );

function judgeWarnings(view: LabView, { says, mayHeal }: Trouble, cast: Cast): Check {
  const { healthy, mark } = headlineOf(view);
  const what = 'law 4: read the warnings';
  if (says === null || (mayHeal === true && healthy && mark === 'ok'))
    return checkOf(what, 'the lab is healthy', healthy ? null : 'it is not');
  const affectedNodes = says.about === undefined ? [] : cast.nodes(says.about);
  return checkOf(
    what,
    saysWords(says, affectedNodes),
    isSaid(view, says, affectedNodes) ? wrongQuote(view) : 'no warning says that',
  );
}

/**
 * Compares the headline's colour with real writes: they must work if it says so (law 2), and fail if it is red (law 3).
 * @param factor the lab's timeout factor, `TestedLab.factor`
 */
export function judgeWrites(view: LabView, { history, since, now, lastFailure }: WriteWindow, factor = 1): Check {
  const writability = canWrite(view, []);
  if (writability.can)
    return checkOf('law 2: write', 'writes work', writesWork(history, since, now) ? null : 'they fail', lastFailure);
  const what = 'law 3: write';
  if (writability.cause === 'split')
    return checkOf(what, 'split', history.acknowledged(since).length > 0 ? null : 'no write works', lastFailure);
  const windowStartAt = now - outageMs * factor;
  const sentCount = history.writes.filter(({ sentAt }) => sentAt >= windowStartAt).length;
  // Use the time of the acknowledgement, because a slow write can be acknowledged long after it was sent.
  const haveStopped = history.acknowledged().every(({ endedAt }) => endedAt < windowStartAt);
  const isPartly = view.databases.some(({ outage }) => outage?.partly === true);
  const doWritesFail =
    since <= windowStartAt && (isPartly ? history.acknowledged(windowStartAt).length < sentCount : haveStopped);
  const { mark, text } = headlineOf(view);
  if (mark === 'danger') return checkOf(what, 'writes fail', doWritesFail ? null : 'they work');
  // The headline is not red although it promises no writes. That only earns a warning if writes do fail and no server
  // responds, since the outage is then not certain.
  const result = doWritesFail && writability.cause === 'unknown' ? 'warning' : 'failed';
  return { what, claimed: `"${text}"`, happened: doWritesFail ? 'writes fail' : 'writes work', result };
}
