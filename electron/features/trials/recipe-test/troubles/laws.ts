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

// These checks need no lab, so they judge a recording as they judge a live trouble.

/** Without an acknowledged write for this long, writes count as stopped. */
export const outageMs = 6000;

/** Compares the warnings and the headline with what a trouble expects. */
export function judgeView(view: LabView, recipe: Tested, trouble: Trouble, cast: Cast): readonly Check[] {
  const { expect = null, claims = [] } = trouble;
  const headline =
    expect === null ? [] : [{ text: expectedWords(expect), holds: () => isExpected(recipe, view, expect) }];
  return [judgeWarnings(view, trouble, cast), ...judgeClaims(view, [...headline, ...claims], cast)];
}

/** A check for each claim. */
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
  const about = says.about === undefined ? [] : cast.nodes(says.about);
  return checkOf(what, saysWords(says, about), isSaid(view, says, about) ? wrongQuote(view) : 'no warning says that');
}

/** Compares the colour of the verdict with real writes. @param factor see `TestedLab.factor` */
export function judgeWrites(view: LabView, { history, since, now, lastFailure }: WriteWindow, factor = 1): Check {
  const said = canWrite(view, []);
  if (said.can)
    return checkOf('law 2: write', 'writes work', writesWork(history, since, now) ? null : 'they fail', lastFailure);
  const what = 'law 3: write';
  if (said.cause === 'split')
    return checkOf(what, 'split', history.acknowledged(since).length > 0 ? null : 'no write works', lastFailure);
  const from = now - outageMs * factor;
  const sent = history.writes.filter(({ sentAt }) => sentAt >= from).length;
  // A slow write can be acknowledged long after it was sent.
  const haveStopped = history.acknowledged().every(({ endedAt }) => endedAt < from);
  const isPartly = view.databases.some(({ outage }) => outage?.partly === true);
  const fail = since <= from && (isPartly ? history.acknowledged(from).length < sent : haveStopped);
  const { mark, text } = headlineOf(view);
  if (mark === 'danger') return checkOf(what, 'writes fail', fail ? null : 'they work');
  // No server says anything, so the outage is not certain.
  const result = fail && said.cause === 'unknown' ? 'warning' : 'failed';
  return { what, claimed: `"${text}"`, happened: fail ? 'writes fail' : 'writes work', result };
}
