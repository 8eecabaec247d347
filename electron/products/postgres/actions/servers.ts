import { LabError } from '../../../../shared/errors.ts';
import { commandsStep } from '../../../core/recipes/commands.ts';
import { nodeAction } from '../../../core/recipes/recipe.ts';
import { psqlCommand, startPostgresCommand } from '../commands.ts';
import { requirePostgresDatabase, locateServer } from '../server-state.ts';
import { findReplica, respondsWithRole } from '../../../core/recipes/manual-promotion.ts';
import { assertStandbyNotBlocked, requireRespondingServer, requireRunningActionNode } from './guards.ts';

/** The action that starts the PostgreSQL server of a running node. Nothing restarts a killed server automatically. */
export const startServerAction = nodeAction({
  info: {
    id: 'start-server',
    title: 'Start PostgreSQL on NODE',
    help: 'Starts the server in its last role. An old primary comes back as a primary.',
    group: 'Servers',
    repairs: 'server',
    parameters: [],
  },
  plan: (actionRequest) => {
    const node = requireRunningActionNode(actionRequest);
    const hasNoData = findReplica(requirePostgresDatabase(actionRequest), node)?.kind === 'none';
    if (hasNoData)
      throw new LabError('input/invalid', `${node} has no data.`, { field: 'node', fix: 'Finish the lab first.' });
    if (respondsWithRole(requirePostgresDatabase(actionRequest), node))
      throw new LabError('input/invalid', `The server of ${node} is running.`, { field: 'node' });
    return [
      commandsStep('start', `Start the server of ${node}`, [[startPostgresCommand(locateServer(actionRequest, node))]]),
      {
        kind: 'wait',
        id: 'answers',
        title: 'Wait until it responds',
        timeout: 20_000,
        unmet: (view) =>
          respondsWithRole(requirePostgresDatabase({ view }), node) ? null : `the server of ${node} does not respond`,
        describeResult: (view) => findReplica(requirePostgresDatabase({ view }), node)?.role ?? '',
        exportedCommands: [psqlCommand(node, 'SELECT pg_is_in_recovery()')],
      },
    ];
  },
});

/** The action that pauses or resumes WAL replay on a standby, so that users can watch its lag grow. */
export const replayAction = nodeAction({
  info: {
    id: 'replay',
    title: 'Pause or resume replay on NODE',
    help: 'While replay is paused, the standby still receives all changes, but does not apply them: its lag grows, and readers see old rows. A promotion applies them first.',
    group: 'Replication',
    whichNode: 'A standby.',
    parameters: [
      {
        key: 'paused',
        title: 'Paused',
        help: 'Runs `pg_wal_replay_pause()`, otherwise `pg_wal_replay_resume()`.',
        type: 'boolean',
        default: true,
      },
    ],
  },
  plan: (actionRequest) => {
    const { node } = actionRequest;
    const postgresDatabase = requireRespondingServer(actionRequest, node);
    const replica = findReplica(postgresDatabase, node);
    if (replica?.leads === true)
      throw new LabError('input/invalid', `${node} is a primary, so it replays nothing.`, {
        field: 'node',
        fix: 'Choose a standby.',
      });
    const shouldPause = actionRequest.settings['paused'] === true;
    // A standby is *blocked* if a setting such as `max_connections` is lower than on its primary. Resuming its replay
    // would shut it down.
    if (!shouldPause) assertStandbyNotBlocked(replica);
    return [
      commandsStep('replay', `${shouldPause ? 'Pause' : 'Resume'} replay on ${node}`, [
        [
          psqlCommand(
            node,
            `SELECT pg_wal_replay_${shouldPause ? 'pause' : 'resume'}()`,
            'SELECT pg_get_wal_replay_pause_state()',
          ),
        ],
      ]),
      {
        kind: 'wait',
        id: 'seen',
        title: `Wait until ${node} reports it`,
        node,
        timeout: 20_000,
        unmet: ({ databases: [database] }) => {
          const isPausedNow = findReplica(database, node)?.sync?.paused === true;
          return isPausedNow === shouldPause ? null : `its replay is ${shouldPause ? 'not' : 'still'} paused`;
        },
        exportedCommands: [],
      },
    ];
  },
});
