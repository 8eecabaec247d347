import type { WarningCode } from '../../../../shared/model/warning-codes.ts';
import { matches } from '../../../../shared/text/matches.ts';
import { listed } from '../../../../shared/text/sentences.ts';
import { followers } from '../../../../shared/verdict/activity.ts';
import { repairsOf } from '../../../../shared/verdict/repairs.ts';
import { summaryOf } from '../../../../shared/verdict/summary.ts';
import type { Claim, Who } from './trouble.ts';

/** The headline contains a pattern of `shared/text/matches.ts`. */
export const headlineHas = (pattern: string): Claim => ({
  text: `the headline has "${pattern}"`,
  holds: (view) => matches(summaryOf(view).text, pattern),
});

const expendable = (isExpendable: boolean, roles: readonly Who[]): Claim => ({
  text: `it ${isExpendable ? 'can' : 'cannot'} lose ${listed(roles, 'or')}`,
  holds: (view, nodes) =>
    roles.flatMap(nodes).every((node) => summaryOf(view).expendable.includes(node) === isExpendable),
});

/** The verdict allows the loss of each of these nodes. */
export const canLose = (...roles: readonly Who[]): Claim => expendable(true, roles);

/** The verdict allows the loss of none of these nodes. */
export const cannotLose = (...roles: readonly Who[]): Claim => expendable(false, roles);

/** So many copies of the first database could take over. */
export const copiesInSync = (count: number): Claim => ({
  text: `the number of copies in sync is ${count}`,
  holds: ({ databases: [database] }) => database !== undefined && followers(database).length === count,
});

/** The lab has these warnings and no others. @param symptoms may come and go, if they advise healing the links */
export const onlyWarnings = (codes: readonly WarningCode[], symptoms: readonly WarningCode[] = []): Claim => ({
  text: `the warnings are ${listed(codes) || 'gone'}`,
  holds: ({ warnings }) =>
    codes.every((code) => warnings.some((warning) => warning.code === code)) &&
    warnings.every(
      ({ code, remedies }) => codes.includes(code) || (symptoms.includes(code) && remedies?.[0]?.do === 'heal'),
    ),
});

/** No warning blames a server, apart from these. */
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

/** No warning names a specific cause, such as a damaged file, apart from these. */
export const noOtherCause = (allowed: readonly WarningCode[]): Claim => ({
  text: 'no warning names another cause',
  holds: ({ warnings }) => warnings.every(({ code }) => !specificCauses.includes(code) || allowed.includes(code)),
});

/** A restart does not repair a link. */
export const noRestartForLinks: Claim = {
  text: 'no restart is offered for a bad link',
  holds: (view) =>
    view.networks.every(({ links = [] }) => links.length === 0) ||
    repairsOf(view, []).every((remedy) => remedy.do !== 'restart'),
};

/** The warning with this message is about that node, and has no button, since only the user can do what it advises. */
export const advisesInWords = (on: Who, message: string, advice: string): Claim => ({
  text: `the advice is "${advice}", without a button`,
  holds: ({ warnings }, nodes) => {
    const { node = '', fix = '', remedies } = warnings.find((one) => matches(one.message, message)) ?? {};
    return nodes(on).includes(node) && matches(fix, advice) && remedies === undefined;
  },
});
