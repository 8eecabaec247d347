import { replicasInSync } from '../../../core/recipes/troubles/claims.ts';
import type { FaultStep, Trouble } from '../../../core/recipes/troubles/trouble.ts';
import {
  resumesAfterPromotion,
  marginTrouble,
  expectsOutage,
} from '../../../core/recipes/troubles/verdict-troubles.ts';
import { pidFile, postgresConfigFolder } from '../commands.ts';
import { asPostgresScript, alterSystemScript, sqlScript } from './scripts.ts';
import { nodeLosses } from '../../../core/recipes/troubles/common.ts';

const promoteScript = sqlScript('SELECT pg_promote()');

/** Writes on the primary without waiting for standbys, so that they have something to replicate. */
const writeOnPrimary: FaultStep = {
  on: 'leader',
  run: sqlScript('SET synchronous_commit = local', 'CREATE TABLE ahead ()'),
};
/** Makes each commit wait until any one standby has confirmed it. */
const makeSynchronous: FaultStep = { on: 'leader', run: alterSystemScript("synchronous_standby_names = 'ANY 1 (*)'") };

/** The expectation for a trouble that does no harm: both standbys run, and are in sync. */
const eitherStandbyCanTakeOver = resumesAfterPromotion(
  promoteScript,
  /* standbys in sync */ 2,
  /* first standby's node */ 'running',
);

/**
 * The troubles that test the headline of a PostgreSQL lab, in states where a standby may or may not be able to take
 * over. Nodes are named by their role before the fault: `leader` is the primary, `follower` the first standby, and
 * `followers` both standbys. Each trouble has:
 * - `stage`: the steps that cause the fault.
 * - `margin`: what the headline must then say, and the further steps that confirm it. With `resumesAfterPromotion`, the
 *   test kills the primary, promotes the second standby, and expects writes to work again. With `expectsOutage`, writes
 *   must fail already.
 * - `warning`: the code of the warning that must name the cause, if there is one.
 */
export const postgresMarginTroubles: readonly Trouble[] = [
  // One trouble for each way to lose a node: killed, paused and disconnected.
  ...nodeLosses.map(([act, state]) =>
    marginTrouble({
      name: `standby-node-${state}`,
      title: `A standby's node is ${state}`,
      stage: [{ on: 'follower', act }],
      margin: resumesAfterPromotion(promoteScript, /* standbys in sync */ 1, /* first standby's node */ 'lost'),
      ...(act === 'cut' && { warning: 'replica/not-in-sync' }),
    }),
  ),
  marginTrouble({
    name: 'primary-hangs',
    title: 'The server of the primary hangs',
    stage: [{ on: 'leader', run: asPostgresScript('pkill -STOP -x postgres') }],
    margin: expectsOutage,
    warning: 'database/no-active',
  }),
  marginTrouble({
    name: 'standby-killed',
    title: 'The server of a standby was killed',
    stage: [{ on: 'follower', run: asPostgresScript(`pkill -KILL -F ${pidFile}`) }, writeOnPrimary],
    margin: resumesAfterPromotion(promoteScript, /* standbys in sync */ 1, /* first standby's node */ 'running'),
    warning: 'replica/stopped',
  }),
  marginTrouble({
    name: 'tls-required',
    title: 'The primary requires TLS',
    stage: [
      {
        on: 'leader',
        run: `sed -i 's/^host all app/hostssl all app/' ${postgresConfigFolder}/pg_hba.conf && systemctl reload postgresql`,
      },
    ],
    margin: eitherStandbyCanTakeOver,
  }),
  marginTrouble({
    name: 'split-loses-writes',
    title: 'A second primary lacks the writes of the first',
    stage: [{ on: 'follower', run: promoteScript }, writeOnPrimary],
    margin: {
      // The headline must report a split brain, with only the second standby still in sync. The `sequel` confirms it.
      expect: 'split',
      claims: [replicasInSync(1)],
      // With the first primary killed, the second one can create the table again, since it never received it.
      sequel: [
        { on: 'leader', act: 'kill' },
        { on: 'follower', run: sqlScript('CREATE TABLE ahead ()') },
      ],
    },
    warning: 'database/split',
  }),
  marginTrouble({
    name: 'synchronous-receivers-hang',
    title: 'Commits wait for standbys whose receivers hang',
    stage: [
      makeSynchronous,
      // The brackets keep the pattern from matching the command line of its own shell.
      { on: 'followers', run: asPostgresScript('pkill -STOP -f "walreceive[r]"') },
      writeOnPrimary,
    ],
    margin: expectsOutage,
    warning: 'replica/behind',
  }),
  marginTrouble({
    name: 'synchronous-replay-paused',
    title: 'Commits wait until a standby has applied them, and replay is paused',
    stage: [
      { on: 'followers', run: sqlScript('SELECT pg_wal_replay_pause()') },
      { on: 'leader', run: alterSystemScript('synchronous_commit = remote_apply') },
      makeSynchronous,
    ],
    margin: expectsOutage,
    warning: 'replica/paused',
  }),
  marginTrouble({
    name: 'local-commits',
    title: 'The synchronous standby does not exist, but commits are local',
    stage: [
      {
        on: 'leader',
        run: `${alterSystemScript('synchronous_commit = local')} && ${alterSystemScript("synchronous_standby_names = 'typo'")}`,
      },
    ],
    margin: eitherStandbyCanTakeOver,
  }),
];
