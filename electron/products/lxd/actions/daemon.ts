import { getQuorum } from '../../../../shared/verdict/quorum.ts';
import type { NodeCommand } from '../../../core/steps/step.ts';
import type { NodeActionRequest } from '../../../core/recipes/lab.ts';
import { nodeAction, type RecipeAction } from '../../../core/recipes/recipe.ts';
import { commandsStep, nodeCommand } from '../../../core/recipes/commands.ts';
import { waitReadyCommand } from '../commands.ts';
import { daemonCommand, getLabDialect, type LxdLabDialect } from '../daemon-commands.ts';
import type { LxdDialect } from '../dialect.ts';
import { listNodesServingApi } from '../members.ts';
import { findDqliteDatabase } from './action-helpers.ts';

/**
 * Builds the command that stops the daemon with SIGTERM and waits for it to exit. The daemon first transfers its
 * database roles to other members, which takes 0.5 s if there is a majority.
 */
export const stopDaemon = (dialect: LxdLabDialect, node: string): readonly NodeCommand[] => [
  daemonCommand(dialect, node, 'stop'),
];

/**
 * Builds the commands that kill the daemon with SIGKILL, so that it cannot transfer its roles. runit's `sv once`
 * keeps it from restarting, for which `systemctl` has no verb.
 */
export const killDaemon = (dialect: LxdLabDialect, node: string): readonly NodeCommand[] => [
  nodeCommand(node, 'sv', 'once', dialect.service),
  // Not by the name of the process, which the monitors of its instances share.
  daemonCommand(dialect, node, 'kill'),
];

/** Builds the commands that kill the daemon, or stop it gracefully. */
export const stopOrKillDaemon = (dialect: LxdLabDialect, node: string, shouldKill: boolean): readonly NodeCommand[] =>
  shouldKill ? killDaemon(dialect, node) : stopDaemon(dialect, node);

/** Builds the command that starts a stopped or killed daemon. */
export const startLxdDaemon = (dialect: LxdLabDialect, node: string): readonly NodeCommand[] => [
  daemonCommand(dialect, node, 'start'),
];

/**
 * Builds the commands that restart the daemon with SIGKILL, because a daemon that cannot reach the other members
 * ignores SIGTERM.
 */
export const killAndRestartDaemon = (dialect: LxdLabDialect, node: string): readonly NodeCommand[] => [
  daemonCommand(dialect, node, 'kill'),
  daemonCommand(dialect, node, 'start'),
];

const isApiServing = (request: NodeActionRequest): boolean => listNodesServingApi(request.view).includes(request.node);

/**
 * Whether the node's replica of the database responds. Without quorum it still responds, although the daemon serves no
 * API requests.
 */
const isReplicaResponding = (request: Pick<NodeActionRequest, 'view' | 'node'>): boolean =>
  findDqliteDatabase(request.view)?.replicas.some(({ node, answers }) => node === request.node && answers) === true;

/** Whether too few voters would respond even with this node, so that its daemon cannot become ready yet. */
function lacksQuorumAfterStart({ view, node }: NodeActionRequest): boolean {
  const database = findDqliteDatabase(view);
  if (database === undefined) return false;
  const { state, members, voting, needed } = getQuorum(database);
  return state === 'lost' && voting.length + Number(members.includes(node)) < needed;
}

const isNodeRunning = (request: NodeActionRequest): boolean =>
  request.resources.nodes.some(({ node, state }) => node === request.node && state === 'running');

/** Returns the actions that stop and start the LXD or Incus daemon of a running node. */
export function buildDaemonActions(dialect: LxdDialect): readonly RecipeAction[] {
  const { title } = dialect;
  return [
    nodeAction({
      info: {
        id: 'stop-daemon',
        title: `Stop ${title} on NODE`,
        help: `Stops only the daemon; the node keeps running. A stopped daemon hands over its database roles, a killed one does not.`,
        group: 'Failures',
        parameters: [
          {
            key: 'kill',
            title: 'Kill the daemon',
            help: 'Sends SIGKILL instead of SIGTERM. Use it to see a crash, or without a majority, when the daemon ignores SIGTERM.',
            type: 'boolean',
            default: false,
          },
        ],
      },
      hasNothingToDo: (request) => !isApiServing(request) && !isReplicaResponding(request),
      plan: (request) => {
        const { node } = request;
        const shouldKill = request.settings.kill === true;
        return [
          commandsStep('stop', `${shouldKill ? 'Kill' : 'Stop'} the daemon of ${node}`, [
            stopOrKillDaemon(getLabDialect(dialect, request), node, shouldKill),
          ]),
        ];
      },
    }),
    nodeAction({
      info: {
        id: 'start-daemon',
        title: `Start ${title} on NODE`,
        help: `Starts the daemon again after it was stopped or killed, or resumes it after SIGSTOP.`,
        group: 'Failures',
        repairs: 'server',
        parameters: [],
      },
      hasNothingToDo: (request) => isApiServing(request) || isReplicaResponding(request) || !isNodeRunning(request),
      plan: (request) => {
        const { node } = request;
        const labDialect = getLabDialect(dialect, request);
        const title = `Start the daemon of ${node}`;
        const commands = [...startLxdDaemon(labDialect, node), daemonCommand(labDialect, node, 'resume')];
        if (!lacksQuorumAfterStart(request))
          return [
            commandsStep('start', title, [[...commands, waitReadyCommand(dialect, node, 60)]], { timeout: 100_000 }),
          ];
        return [
          commandsStep('start', title, [commands]),
          {
            kind: 'wait',
            id: 'replica',
            title: `Wait until ${node} responds. It serves clients once there is a quorum`,
            node,
            timeout: 60_000,
            unmet: (view) => (isReplicaResponding({ view, node }) ? null : `${node} does not respond`),
            exportedCommands: [],
          },
        ];
      },
    }),
  ];
}
