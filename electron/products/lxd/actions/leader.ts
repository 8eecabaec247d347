import { actionField, LabError } from '../../../../shared/errors.ts';
import { keepsQuorum } from '../../../../shared/verdict/resizing.ts';
import type { NodeCommand, Step, StepOf } from '../../../core/steps/step.ts';
import type { ActionRequest } from '../../../core/recipes/lab.ts';
import type { RecipeAction } from '../../../core/recipes/recipe.ts';
import { commandsStep, on } from '../../../core/recipes/commands.ts';
import { client } from '../commands.ts';
import type { Dialect } from '../dialect.ts';
import { leaderOf, peerOf, quorumIn, undoneBy } from './facts.ts';
import { killDaemon, startAgain, stopDaemon } from './daemon.ts';

/** Milliseconds until a call succeeds again. After a kill of the node, 10 to 40 s were measured. */
const outageTimeout = 150_000;

/** Number of calls while the leader stops. Each takes about 0.05 s, with 0.1 s in between. */
const watchedCalls = 40;

/** Three ways to lose the leader. Each shows the effect on a client that calls the API of another member. */
export function leaderActions(dialect: Dialect): readonly RecipeAction[] {
  const action = (
    id: string,
    title: string,
    help: string,
    plan: (leader: string, peer: string) => readonly Step[],
  ) => ({
    info: { id, title, help, group: 'Failures', on: 'lab' as const, parameters: [] },
    plan: (lab: ActionRequest) => {
      const leader = leaderOf(lab, dialect);
      refuseWithoutMajority(lab, leader);
      const peer = peerOf(lab, leader);
      return [...plan(leader, peer), newLeader(dialect, leader, peer)];
    },
  });
  return [
    action(
      'stop-leader',
      'Stop the leader gracefully',
      `Sends SIGTERM, so the leader hands over before it ends. Meanwhile, ${watchedCalls} calls to another member show whether clients notice.`,
      (leader, peer) => [
        {
          ...commandsStep('stop', `Stop ${leader} and call the API of ${peer} meanwhile`, []),
          chains: [stopDaemon(dialect, leader), [countFailures(dialect, peer)]],
          undo: startAgain(dialect, leader),
        },
      ],
    ),
    action(
      'kill-leader',
      'Kill the leader',
      'Sends SIGKILL, so connections break immediately and the others elect a new leader. Measures how long calls to another member fail.',
      (leader, peer) => [
        commandsStep('kill', `Kill the daemon of ${leader}`, [killDaemon(dialect, leader)], {
          ...undoneBy(startAgain(dialect, leader)),
        }),
        firstAnswer(dialect, peer),
      ],
    ),
    action(
      'cut-leader',
      "Kill the leader's node",
      'The node vanishes with its address. The others wait for it, so the outage is much longer than after a kill of the daemon. Measures how long calls to another member fail.',
      (leader, peer) => [
        { kind: 'power-cut', id: 'cut', title: `Kill ${leader}`, timeout: 30_000, nodes: [leader] },
        firstAnswer(dialect, peer),
      ],
    ),
  ];
}

function refuseWithoutMajority(lab: ActionRequest, leader: string): void {
  const quorum = quorumIn(lab.view);
  if (quorum?.state === 'quorum' && keepsQuorum(quorum, [leader])) return;
  throw new LabError('input/invalid', `Without ${leader} there is no majority, so no other member can lead.`, {
    field: actionField,
    fix: 'This needs at least three voters that respond. To see a loss of quorum, kill nodes one by one.',
  });
}

/** Prints, e.g., `0 of 40 calls failed.` */
function countFailures({ client: program }: Dialect, peer: string): NodeCommand {
  const script =
    `failed=0; for call in {1..${watchedCalls}}; do ` +
    `timeout 2 ${program} query /1.0/cluster/members >/dev/null || failed=$((failed + 1)); sleep 0.1; done; ` +
    `echo "$failed of ${watchedCalls} calls failed."`;
  return on(peer, 'bash', '-c', script);
}

/** Repeats a call until it succeeds. Prints the duration and the last error. */
function firstAnswer({ client: program }: Dialect, peer: string): Step {
  const script =
    `TIMEFORMAT='The API answered after %R s.'; ` +
    `time until said=$(timeout 2 ${program} query /1.0/cluster/members 2>&1); do last=\${said:-no answer within 2 s}; sleep 0.2; done; ` +
    `echo "The last one that failed: \${last:-none failed}"`;
  return commandsStep('away', `Call the API of ${peer} until it answers`, [[on(peer, 'bash', '-c', script)]], {
    timeout: outageTimeout,
  });
}

function newLeader(dialect: Dialect, old: string, peer: string): StepOf<'wait'> {
  return {
    kind: 'wait',
    id: 'leader',
    title: 'Wait until another member leads',
    timeout: outageTimeout,
    unmet: (view) => {
      const leader = quorumIn(view)?.leader ?? null;
      return leader === null || leader === old ? (leader === null ? 'no leader yet' : `${leader} still leads`) : null;
    },
    tells: (view) => `${quorumIn(view)?.leader} is the new leader`,
    script: [client(dialect, peer, 'cluster', 'list')],
  };
}
