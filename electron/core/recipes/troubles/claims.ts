import type { WarningCode } from '../../../../shared/model/warning-codes.ts';
import { containsPattern } from '../../../../shared/text/matches.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import { listFailoverReadyNodes } from '../../../../shared/verdict/activity.ts';
import { listRepairs } from '../../../../shared/verdict/repairs.ts';
import { summariseVerdict } from '../../../../shared/verdict/summary.ts';
import type { TroubleClaim, NodeSelector } from './trouble.ts';

/**
 * Claims that the headline contains a pattern (see `shared/text/matches.ts`). A claim is an assertion that a trouble
 * makes about what Quorate shows.
 */
export const headlineHas = (pattern: string): TroubleClaim => ({
  text: `the headline has "${pattern}"`,
  isSatisfied: (view) => containsPattern(summariseVerdict(view).text, pattern),
});

const expendableClaim = (isExpendable: boolean, selectors: readonly NodeSelector[]): TroubleClaim => ({
  text: `it ${isExpendable ? 'can' : 'cannot'} lose ${formatList(selectors, 'or')}`,
  isSatisfied: (view, selectNodes) =>
    selectors.flatMap(selectNodes).every((node) => summariseVerdict(view).expendable.includes(node) === isExpendable),
});

/** Claims that the verdict allows the loss of each of these nodes. */
export const canLose = (...selectors: readonly NodeSelector[]): TroubleClaim => expendableClaim(true, selectors);

/** Claims that the verdict allows the loss of none of these nodes. */
export const cannotLose = (...selectors: readonly NodeSelector[]): TroubleClaim => expendableClaim(false, selectors);

/** Claims that exactly `count` replicas of the first database could take over. */
export const replicasInSync = (count: number): TroubleClaim => ({
  text: `the number of copies in sync is ${count}`,
  isSatisfied: ({ databases: [database] }) =>
    database !== undefined && listFailoverReadyNodes(database).length === count,
});

/**
 * Claims that the lab has these warnings and no others.
 * @param toleratedCodes further warnings that may come and go, provided that they advise healing the links
 */
export const onlyWarnings = (
  requiredCodes: readonly WarningCode[],
  toleratedCodes: readonly WarningCode[] = [],
): TroubleClaim => ({
  text: `the warnings are ${formatList(requiredCodes) || 'gone'}`,
  isSatisfied: ({ warnings }) =>
    requiredCodes.every((code) => warnings.some((warning) => warning.code === code)) &&
    warnings.every(
      ({ code, remedies }) =>
        requiredCodes.includes(code) || (toleratedCodes.includes(code) && remedies?.[0]?.do === 'heal'),
    ),
});

/** Claims that no warning blames a server, apart from the allowed ones. */
export const noServerWarning = (allowedCodes: readonly WarningCode[]): TroubleClaim => ({
  text: 'no warning blames a server',
  isSatisfied: ({ warnings }) =>
    warnings.every(
      ({ code, database }) => database === undefined || !code.startsWith('replica/') || allowedCodes.includes(code),
    ),
});

const specificCauseCodes: readonly WarningCode[] = [
  'replica/cannot-write',
  'replica/damaged',
  'replica/leftover',
  'replica/kicked',
  'database/leftover',
  'database/one-domain',
  'node/removed',
  'resource/disabled',
];

/** Claims that no warning names a specific cause, such as a damaged file, apart from the allowed ones. */
export const noOtherCause = (allowedCodes: readonly WarningCode[]): TroubleClaim => ({
  text: 'no warning names another cause',
  isSatisfied: ({ warnings }) =>
    warnings.every(({ code }) => !specificCauseCodes.includes(code) || allowedCodes.includes(code)),
});

/** Claims that `quorate finish` is not offered, which cannot join a stopped node that has the files of a member. */
export const noFinishOffered: TroubleClaim = {
  text: 'finishing the deploy is not offered',
  isSatisfied: (view) => listRepairs(view, []).every((remedy) => remedy.do !== 'finish'),
};

/** Claims that no restart is offered while a link has a fault, which a restart would not repair. */
export const noRestartForLinks: TroubleClaim = {
  text: 'no restart is offered for a bad link',
  isSatisfied: (view) =>
    view.networks.every(({ links = [] }) => links.length === 0) ||
    listRepairs(view, []).every((remedy) => remedy.do !== 'restart'),
};

/**
 * Claims that the warning with this message is about the selected node, and gives its advice as text without a button,
 * since only the user can carry it out.
 */
export const advisesWithoutButton = (selector: NodeSelector, message: string, advice: string): TroubleClaim => ({
  text: `the advice is "${advice}", without a button`,
  isSatisfied: ({ warnings }, selectNodes) => {
    const { node = '', fix = '', remedies } = warnings.find((one) => containsPattern(one.message, message)) ?? {};
    return selectNodes(selector).includes(node) && containsPattern(fix, advice) && remedies === undefined;
  },
});
