import type { NodeCommand } from '../../../core/steps/step.ts';
import type { NodeActionRequest } from '../../../core/recipes/lab.ts';
import { nodeAction, type RecipeAction } from '../../../core/recipes/recipe.ts';
import { commandsStep, on } from '../../../core/recipes/commands.ts';
import { waitReady } from '../commands.ts';
import type { Dialect } from '../dialect.ts';
import { serving } from '../members.ts';
import { databaseOf } from './facts.ts';

/**
 * Stops the daemon with SIGTERM and waits for its end, which takes 0.5 s if there is a majority. It hands over its
 * roles first.
 */
export const stopDaemon = (dialect: Dialect, node: string): readonly NodeCommand[] => [
  on(node, 'sv', '-w', '30', 'down', dialect.service),
];

/**
 * Kills the daemon with SIGKILL, without handing over its roles. `once` prevents that its supervisor restarts it
 * immediately.
 */
export const killDaemon = (dialect: Dialect, node: string): readonly NodeCommand[] => [
  on(node, 'sv', 'once', dialect.service),
  on(node, 'pkill', '-KILL', '-x', dialect.daemon),
];

export const stopOrKill = (dialect: Dialect, node: string, kill: boolean): readonly NodeCommand[] =>
  kill ? killDaemon(dialect, node) : stopDaemon(dialect, node);

export const startAgain = (dialect: Dialect, node: string): readonly NodeCommand[] => [
  on(node, 'sv', '-w', '30', 'up', dialect.service),
];

/** A daemon that cannot reach the others ignores SIGTERM. */
export const killAndStart = ({ service }: Dialect, node: string): readonly NodeCommand[] => [
  on(node, 'sv', 'kill', service),
  on(node, 'sv', '-w', '30', 'up', service),
];

const isServing = (lab: NodeActionRequest): boolean => serving(lab.view).includes(lab.node);

/** Without a quorum, a running daemon serves no requests, but its copy of the database still responds. */
const isListening = (lab: NodeActionRequest): boolean =>
  databaseOf(lab.view)?.replicas.some(({ node, answers }) => node === lab.node && answers) === true;

const isRunning = (lab: NodeActionRequest): boolean =>
  lab.found.nodes.some(({ node, state }) => node === lab.node && state === 'running');

/** Stops and starts the daemon of a running node, like `systemctl` elsewhere. */
export function daemonActions(dialect: Dialect): readonly RecipeAction[] {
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
      hasNothingToDo: (lab) => !isServing(lab) && !isListening(lab),
      plan: (lab) => {
        const { node } = lab;
        const kill = lab.settings.kill === true;
        return [
          commandsStep('stop', `${kill ? 'Kill' : 'Stop'} the daemon of ${node}`, [stopOrKill(dialect, node, kill)]),
        ];
      },
    }),
    nodeAction({
      info: {
        id: 'start-daemon',
        title: `Start ${title} on NODE`,
        help: `Starts the daemon again after it was stopped or killed, and lets one continue that got SIGSTOP.`,
        group: 'Failures',
        repairs: 'server',
        parameters: [],
      },
      hasNothingToDo: (lab) => isServing(lab) || isListening(lab) || !isRunning(lab),
      plan: (lab) => {
        const { node } = lab;
        return [
          commandsStep(
            'start',
            `Start the daemon of ${node}`,
            [[...startAgain(dialect, node), on(node, 'sv', 'cont', dialect.service), waitReady(dialect, node, 60)]],
            { timeout: 100_000 },
          ),
        ];
      },
    }),
  ];
}
