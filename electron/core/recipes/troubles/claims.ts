import type { WarningCode } from '../../../../shared/model/warning-codes.ts';
import { matches } from '../../../../shared/text/matches.ts';
import { listed } from '../../../../shared/text/sentences.ts';
import { followers } from '../../../../shared/verdict/activity.ts';
import { repairsOf } from '../../../../shared/verdict/repairs.ts';
import { summaryOf } from '../../../../shared/verdict/summary.ts';
import type { Claim, Who } from './trouble.ts';

/**
 * Claims that the headline contains a pattern (see `shared/text/matches.ts`). Like the others in this file, it is an
 * assertion that a trouble makes about what Quorate shows.
 */
export const headlineHas = (pattern: string): Claim => ({
  text: `the headline has "${pattern}"`,
  holds: (view) => matches(summaryOf(view).text, pattern),
});

const expendableClaim = (isExpendable: boolean, roles: readonly Who[]): Claim => ({
  text: `it ${isExpendable ? 'can' : 'cannot'} lose ${listed(roles, 'or')}`,
  holds: (view, nodes) =>
    roles.flatMap(nodes).every((node) => summaryOf(view).expendable.includes(node) === isExpendable),
});

/** Claims that the verdict allows the loss of each of these nodes. */
export const canLose = (...roles: readonly Who[]): Claim => expendableClaim(true, roles);

/** Claims that the verdict allows the loss of none of these nodes. */
export const cannotLose = (...roles: readonly Who[]): Claim => expendableClaim(false, roles);

/** Claims that exactly `count` replicas of the first database could take over. */
export const copiesInSync = (count: number): Claim => ({
  text: `the number of copies in sync is ${count}`,
  holds: ({ databases: [database] }) => database !== undefined && followers(database).length === count,
});

/**
 * Claims that the lab has these warnings and no others.
 * @param symptoms further warnings that may come and go, provided that they advise healing the links
 */
export const onlyWarnings = (codes: readonly WarningCode[], symptoms: readonly WarningCode[] = []): Claim => ({
  text: `the warnings are ${listed(codes) || 'gone'}`,
  holds: ({ warnings }) =>
    codes.every((code) => warnings.some((warning) => warning.code === code)) &&
    warnings.every(
      ({ code, remedies }) => codes.includes(code) || (symptoms.includes(code) && remedies?.[0]?.do === 'heal'),
    ),
});

/** Claims that no warning blames a server, apart from the allowed ones. */
export const noServerWarning = (allowed: readonly WarningCode[]): Claim => ({
  text: 'no warning blames a server',
  holds: ({ warnings }) =>
    warnings.every(
      ({ code, database }) => database === undefined || !code.startsWith('replica/') || allowed.includes(code),
    ),
});

const specificCauses: readonly WarningCode[] = [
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
export const noOtherCause = (allowed: readonly WarningCode[]): Claim => ({
  text: 'no warning names another cause',
  holds: ({ warnings }) => warnings.every(({ code }) => !specificCauses.includes(code) || allowed.includes(code)),
});

/** Claims that no restart is offered while a link has a fault, which a restart would not repair. */
export const noRestartForLinks: Claim = {
  text: 'no restart is offered for a bad link',
  holds: (view) =>
    view.networks.every(({ links = [] }) => links.length === 0) ||
    repairsOf(view, []).every((remedy) => remedy.do !== 'restart'),
};

/**
 * Claims that the warning with this message is about the given node, and gives its advice as text without a button,
 * since only the user can carry it out.
 */
export const advisesInWords = (on: Who, message: string, advice: string): Claim => ({
  text: `the advice is "${advice}", without a button`,
  holds: ({ warnings }, nodes) => {
    const { node = '', fix = '', remedies } = warnings.find((one) => matches(one.message, message)) ?? {};
    return nodes(on).includes(node) && matches(fix, advice) && remedies === undefined;
  },
});
