import type { LabView } from '../../../../../shared/model/lab.ts';
import { canWrite } from '../../../../../shared/verdict/can-write.ts';
import type { TroubleClaim, Trouble } from '../../../../core/recipes/troubles/trouble.ts';
import { getIdleHeadline } from '../../checks/prediction.ts';
import { areWritesWorking } from '../../checks/writes-work.ts';
import type { WriteWindow } from '../moment.ts';
import { buildCheck } from '../case.ts';
import type { CaseCheck } from '../report.ts';
import type { RecipeUnderTest } from '../../scripted/recipe-under-test.ts';
import { describeExpectedHeadline, isHeadlineAsExpected } from '../writing/expected.ts';
import type { RoleAssignment } from '../../scripted/role-assignment.ts';
import { hasExpectedWarning, describeExpectedWarning, describeWrongQuote } from '../../scripted/judge-warnings.ts';

// The checks of a trouble against the six laws (docs/contributing/diagnosis.md). They need no lab, so they judge a
// recording exactly as they judge a live trouble. A trouble names its nodes by role, e.g. `leader`.

/** Writes count as stopped if none was acknowledged for this long. */
export const outageMs = 6000;

/** Compares the warnings and the headline with what a trouble expects. */
export function judgeTroubleView(
  view: LabView,
  recipe: RecipeUnderTest,
  trouble: Trouble,
  roleAssignment: RoleAssignment,
): readonly CaseCheck[] {
  const { expect: expectedHeadline = null, claims = [] } = trouble;
  const headlineClaims =
    expectedHeadline === null
      ? []
      : [
          {
            text: describeExpectedHeadline(expectedHeadline),
            isSatisfied: () => isHeadlineAsExpected(recipe, view, expectedHeadline),
          },
        ];
  return [
    judgeWarnings(view, trouble, roleAssignment),
    ...judgeClaims(view, [...headlineClaims, ...claims], roleAssignment),
  ];
}

/** Returns a check for each claim that a trouble makes about the view. */
export const judgeClaims = (
  view: LabView,
  claims: readonly TroubleClaim[],
  roleAssignment: RoleAssignment,
): readonly CaseCheck[] =>
  claims.map((claim) =>
    buildCheck(
      'read the headline',
      claim.text,
      claim.isSatisfied(view, (role) => roleAssignment.requireNodes(role)) ? null : `"${getIdleHeadline(view).text}"`,
    ),
  );

/**
 * Checks that the expected warning is shown, and quotes no misleading log line. If the trouble expects no warning, the
 * lab must be healthy. If the trouble may heal by itself, a green lab passes too.
 */
function judgeWarnings(
  view: LabView,
  { says: expectedWarning, mayHeal }: Trouble,
  roleAssignment: RoleAssignment,
): CaseCheck {
  const { healthy, mark } = getIdleHeadline(view);
  const checkTitle = 'law 4: read the warnings';
  if (expectedWarning === null || (mayHeal === true && healthy && mark === 'ok'))
    return buildCheck(checkTitle, 'the lab is healthy', healthy ? null : 'it is not');
  const affectedNodes = expectedWarning.about === undefined ? [] : roleAssignment.requireNodes(expectedWarning.about);
  return buildCheck(
    checkTitle,
    describeExpectedWarning(expectedWarning, affectedNodes),
    hasExpectedWarning(view, expectedWarning, affectedNodes) ? describeWrongQuote(view) : 'no warning says that',
  );
}

/**
 * Compares the headline's colour with real writes.
 * - If the headline says that writes work, they must work (law 2).
 * - If it reports a split brain, at least one write must be acknowledged.
 * - If it is red, writes must have stopped for `outageMs` (law 3).
 * @param timeoutFactor the lab's timeout factor
 */
export function judgeWrites(
  view: LabView,
  { history, since: watchedSince, now, lastFailure }: WriteWindow,
  timeoutFactor = 1,
): CaseCheck {
  const writability = canWrite(view, /* lostNodes */ []);
  if (writability.canWrite)
    return buildCheck(
      'law 2: write',
      'writes work',
      areWritesWorking(history, watchedSince, now) ? null : 'they fail',
      lastFailure,
    );
  const checkTitle = 'law 3: write';
  if (writability.cause === 'split')
    return buildCheck(
      checkTitle,
      'split',
      history.listAcknowledged(watchedSince).length > 0 ? null : 'no write works',
      lastFailure,
    );
  const windowStartAt = now - outageMs * timeoutFactor;
  const sentCount = history.writes.filter(({ sentAt }) => sentAt >= windowStartAt).length;
  // Use the time of the acknowledgement, because a slow write can be acknowledged long after it was sent.
  const haveWritesStopped = history.listAcknowledged().every(({ endedAt }) => endedAt < windowStartAt);
  const isPartialOutage = view.databases.some(({ outage }) => outage?.partly === true);
  const haveSomeWritesFailed = history.listAcknowledged(windowStartAt).length < sentCount;
  const hasWatchedLongEnough = watchedSince <= windowStartAt;
  // In a partial outage, it is enough that some writes fail.
  const doWritesFail = hasWatchedLongEnough && (isPartialOutage ? haveSomeWritesFailed : haveWritesStopped);
  const { mark, text } = getIdleHeadline(view);
  if (mark === 'danger') return buildCheck(checkTitle, 'writes fail', doWritesFail ? null : 'they work');
  // The headline does not promise that writes work, but is not red. That fails the check. It only warns if writes do
  // fail and no server responds, because Quorate cannot be certain of the outage then.
  const result = doWritesFail && writability.cause === 'unknown' ? 'warning' : 'failed';
  return { what: checkTitle, claimed: `"${text}"`, happened: doWritesFail ? 'writes fail' : 'writes work', result };
}
