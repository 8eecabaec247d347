import { actionField, LabError } from '../../../../shared/errors.ts';
import { keepsQuorum } from '../../../../shared/verdict/resizing.ts';
import type { NodeCommand, Step, StepOf } from '../../../core/steps/step.ts';
import type { ActionRequest } from '../../../core/recipes/lab.ts';
import type { RecipeAction } from '../../../core/recipes/recipe.ts';
import { commandsStep, nodeCommand } from '../../../core/recipes/commands.ts';
import { lxdClientCommand } from '../commands.ts';
import { getLabDialect, type LxdLabDialect } from '../daemon-commands.ts';
import type { LxdDialect } from '../dialect.ts';
import { requireDqliteLeader, chooseCommandNode, findDqliteQuorum, withUndoCommands } from './action-helpers.ts';
import { killDaemon, startLxdDaemon, stopDaemon } from './daemon.ts';

/**
 * How long to wait until an API call succeeds again. After a kill of the leader's node, outages of 10 to 40 s were
 * measured.
 */
const outageTimeoutMs = 150_000;

/** The number of API calls that are made while the leader stops. Each takes about 0.05 s, with 0.1 s in between. */
const probeCallCount = 40;

/**
 * Returns three actions that take down the dqlite leader: stopping its daemon, killing its daemon, and killing its
 * node. Each shows the effect on a client that calls the API of another member.
 */
export function leaderActions(dialect: LxdDialect): readonly RecipeAction[] {
  /** Builds an action from the steps that take down the leader. `peer` is another member, whose API is called. */
  const createAction = (
    id: string,
    title: string,
    help: string,
    planTakedown: (leader: string, peer: string, labDialect: LxdLabDialect) => readonly Step[],
  ) => ({
    info: { id, title, help, group: 'Failures', on: 'lab' as const, parameters: [] },
    plan: (lab: ActionRequest) => {
      const leader = requireDqliteLeader(lab, dialect);
      assertQuorumWithoutLeader(lab, leader);
      const peer = chooseCommandNode(lab, leader);
      return [...planTakedown(leader, peer, getLabDialect(dialect, lab)), newLeaderStep(dialect, leader, peer)];
    },
  });
  return [
    createAction(
      'stop-leader',
      'Stop the leader gracefully',
      `Sends SIGTERM, so the leader transfers its role before it exits. Meanwhile, ${probeCallCount} calls to another member show whether clients notice.`,
      (leader, peer, labDialect) => [
        {
          ...commandsStep('stop', `Stop ${leader} and call the API of ${peer} meanwhile`, []),
          chains: [stopDaemon(labDialect, leader), [buildCountFailuresCommand(dialect, peer)]],
          undo: startLxdDaemon(labDialect, leader),
        },
      ],
    ),
    createAction(
      'kill-leader',
      'Kill the leader',
      'Sends SIGKILL, so connections break immediately and the others elect a new leader. Measures how long calls to another member fail.',
      (leader, peer, labDialect) => [
        commandsStep('kill', `Kill the daemon of ${leader}`, [killDaemon(labDialect, leader)], {
          ...withUndoCommands(startLxdDaemon(labDialect, leader)),
        }),
        measureOutageStep(dialect, peer),
      ],
    ),
    createAction(
      'cut-leader',
      "Kill the leader's node",
      'The node vanishes with its address. The others wait for it, so the outage is much longer than after a kill of the daemon. Measures how long calls to another member fail.',
      (leader, peer) => [
        { kind: 'power-cut', id: 'cut', title: `Kill ${leader}`, timeout: 30_000, nodes: [leader] },
        measureOutageStep(dialect, peer),
      ],
    ),
  ];
}

function assertQuorumWithoutLeader(lab: ActionRequest, leader: string): void {
  const quorum = findDqliteQuorum(lab.view);
  if (quorum?.state === 'quorum' && keepsQuorum(quorum, [leader])) return;
  const observed = quorum == null || quorum.state === 'unknown' ? '' : `, and the lab has ${quorum.voting.length}`;
  throw new LabError('input/invalid', `Without ${leader} there is no majority, so no other member can lead.`, {
    field: actionField,
    fix: `This needs at least three working voters${observed}. To see a loss of quorum, kill nodes one by one.`,
  });
}

/** Builds the command that calls the API repeatedly and prints, e.g., `0 of 40 calls failed.` */
function buildCountFailuresCommand({ client: program }: LxdDialect, peer: string): NodeCommand {
  const script =
    `failed=0; for call in {1..${probeCallCount}}; do ` +
    `timeout 2 ${program} query /1.0/cluster/members >/dev/null || failed=$((failed + 1)); sleep 0.1; done; ` +
    `echo "$failed of ${probeCallCount} calls failed."`;
  return nodeCommand(peer, 'bash', '-c', script);
}

/**
 * Returns the step that repeats an API call until it succeeds, and prints the duration of the outage and the last
 * error.
 */
function measureOutageStep({ client: program }: LxdDialect, peer: string): Step {
  const script =
    `TIMEFORMAT='The API answered after %R s.'; ` +
    `time until said=$(timeout 2 ${program} query /1.0/cluster/members 2>&1); do last=\${said:-no response within 2 s}; sleep 0.2; done; ` +
    `echo "The last one that failed: \${last:-none failed}"`;
  return commandsStep('away', `Call the API of ${peer} until it answers`, [[nodeCommand(peer, 'bash', '-c', script)]], {
    timeout: outageTimeoutMs,
  });
}

/** Returns the step that waits until a member other than `oldLeader` leads. */
function newLeaderStep(dialect: LxdDialect, oldLeader: string, peer: string): StepOf<'wait'> {
  return {
    kind: 'wait',
    id: 'leader',
    title: 'Wait until another member leads',
    timeout: outageTimeoutMs,
    unmet: (view) => {
      const leader = findDqliteQuorum(view)?.leader ?? null;
      if (leader === null) return 'no leader yet';
      return leader === oldLeader ? `${leader} still leads` : null;
    },
    describeResult: (view) => `${findDqliteQuorum(view)?.leader} is the new leader`,
    exportedCommands: [lxdClientCommand(dialect, peer, 'cluster', 'list')],
  };
}
