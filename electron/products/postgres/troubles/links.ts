import { isDeepStrictEqual } from 'node:util';
import { summariseVerdict } from '../../../../shared/verdict/summary.ts';
import { canLose, cannotLose } from '../../../core/recipes/troubles/claims.ts';
import type { TroubleClaim, FaultStep, Trouble, NodeSelector } from '../../../core/recipes/troubles/trouble.ts';
import { cutLinks, delayLinks, exactTrouble } from '../../../core/recipes/troubles/verdict-troubles.ts';
import { sqlScript } from './scripts.ts';
import { containsPattern } from '../../../../shared/text/matches.ts';

const isolatePrimary = cutLinks('leader', 'followers');
const expectsSplit = { headline: 'is split', expect: 'split', warnings: ['database/split', 'link/cut'] } as const;
const expectsNoWrites = { headline: 'Clients cannot write', expect: 'no-writes' } as const;
const synchronousSettings = { synchronous: true };
const printStartTimeScript = "psql -XAtc 'SELECT pg_postmaster_start_time()'";

const succeedingQuery = (on: NodeSelector, statement: string): FaultStep => ({
  on,
  run: `timeout 5 ${sqlScript(statement)}`,
});
const failingQuery = (on: NodeSelector, statement: string): FaultStep => ({
  on,
  run: `! timeout 5 ${sqlScript(statement)}`,
});

const onlyNewPrimaryCommitsClaim: TroubleClaim = {
  text: 'the old primary acknowledges no write',
  isSatisfied: (view, selectNodes) =>
    containsPattern(
      summariseVerdict(view).detail,
      `${selectNodes('follower').join()} accepts writes; ${selectNodes('leader').join()} acknowledges no write, but still answers reads`,
    ),
};

const proposesUpToDateStandbyClaim: TroubleClaim = {
  text: 'only the standby with all commits is proposed',
  isSatisfied: ({ warnings }, selectNodes) =>
    isDeepStrictEqual(warnings.find(({ code }) => code === 'database/no-active')?.remedies, [
      { do: 'action', action: 'promote', node: selectNodes('other')[0] },
    ]),
};

/**
 * The troubles with partitions and slow links in a PostgreSQL lab. Nodes are called by their roles before the fault:
 * `leader` is the primary, and `follower` and `other` are the two standbys (together `followers`). In each trouble:
 * - `stage` causes the fault, which slows writes down by the factor `slowdown`.
 * - `headline` is a part of the expected headline, and `expect` is its meaning. `warnings` are the codes of the
 *   expected warnings, by default `link/cut`, and `claims` are further checks of the view. All must hold for
 *   `stableMs`.
 * - `sequel` lists the steps that then test whether the headline was true.
 *
 * The kinds of step are:
 * - `run`: a script that must succeed. `save` names a variable for its output.
 * - `do`: an action, `with` these settings. It must fail with the text `refused`, or report the text `reports`.
 * - `writeOn`, `failOn`: the nodes whose clients must be able, and unable, to write.
 * - `kill`: kills a node. With `survives`, writes must continue.
 */
export const postgresLinkTroubles: readonly Trouble[] = [
  exactTrouble({
    name: 'primary-isolated',
    title: 'The primary is isolated',
    stage: [isolatePrimary],
    ...expectsNoWrites,
    sequel: [{ writeOn: ['leader'], failOn: ['followers'] }],
  }),
  exactTrouble({
    name: 'promoted-beyond-cut',
    title: 'A standby was promoted while the primary is isolated',
    stage: [
      { on: 'leader', run: printStartTimeScript, save: 'startedAt' },
      isolatePrimary,
      { on: 'follower', do: 'promote', reports: 'is beyond the cut and still a primary' },
    ],
    ...expectsSplit,
    sequel: [
      succeedingQuery('leader', 'CREATE TABLE old_side ()'),
      succeedingQuery('follower', 'CREATE TABLE new_side ()'),
      { on: 'leader', do: 'rejoin', with: { force: true }, refused: 'their link is cut' },
      { on: 'leader', run: `[ "$(${printStartTimeScript})" = "$startedAt" ]` },
      { on: 'all', remedy: 'heal' },
      { on: 'leader', do: 'rejoin', refused: 'Data would be lost' },
      { on: 'leader', do: 'rejoin', with: { force: true } },
      succeedingQuery('leader', 'TABLE new_side'),
    ],
  }),
  exactTrouble({
    name: 'standby-isolated',
    title: 'A standby is isolated',
    stage: [cutLinks('follower', 'all')],
    headline: 'Can lose only',
    claims: [canLose('follower'), cannotLose('leader', 'other')],
    sequel: [
      { on: 'follower', do: 'promote', refused: 'is cut off' },
      { kill: 'follower', survives: true },
    ],
  }),
  exactTrouble({
    name: 'port-cut',
    title: "Only the primary's port is cut",
    stage: [cutLinks('leader', 'followers', { port: 5432 })],
    ...expectsNoWrites,
    sequel: [{ on: 'follower', do: 'promote' }, { on: 'leader', run: '! pg_isready' }, { writeOn: ['followers'] }],
  }),
  exactTrouble({
    name: 'links-slow',
    title: 'All links have a delay of 700 ms',
    stage: [delayLinks(700), succeedingQuery('leader', 'CREATE TABLE slow ()')],
    headline: 'Can lose only',
    warnings: ['link/slow'],
    stableMs: 24_000,
    slowdown: 6,
  }),
  exactTrouble({
    name: 'synchronous-isolated',
    title: 'A synchronous primary is isolated',
    settings: synchronousSettings,
    stage: [isolatePrimary],
    ...expectsNoWrites,
  }),
  exactTrouble({
    name: 'synchronous-split',
    title: 'A standby was promoted while a synchronous primary is isolated',
    settings: synchronousSettings,
    stage: [isolatePrimary, { on: 'follower', do: 'promote' }],
    ...expectsSplit,
    claims: [onlyNewPrimaryCommitsClaim],
    sequel: [
      failingQuery('leader', 'CREATE TABLE old_side ()'),
      succeedingQuery('follower', 'CREATE TABLE new_side ()'),
    ],
  }),
  exactTrouble({
    name: 'synchronous-commit-missed',
    title: 'The primary is lost after a standby has missed a synchronous commit',
    settings: synchronousSettings,
    stage: [
      cutLinks('follower', 'all'),
      succeedingQuery('leader', 'CREATE TABLE kept ()'),
      { on: 'leader', act: 'kill' },
    ],
    headline: 'no primary',
    expect: 'no-writes',
    warnings: ['database/no-active', 'link/cut', 'node/away'],
    claims: [proposesUpToDateStandbyClaim],
    sequel: [
      { on: 'follower', do: 'promote', refused: 'Data would be lost' },
      { on: 'other', do: 'promote' },
      succeedingQuery('other', 'TABLE kept'),
    ],
  }),
];
