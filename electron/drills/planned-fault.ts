import type { Fault } from '../../shared/model/drill.ts';
import { LabError } from '../../shared/errors.ts';
import { nodeLines } from '../../shared/node-lines.ts';
import type { NodeAction } from '../../shared/model/node-action.ts';
import type { Engine } from '../engines/engine.ts';
import type { FoundNode } from '../engines/found.ts';
import { refuseLacking } from '../engines/lacks.ts';
import { inputOf } from '../steps/command-input.ts';
import { commandLine } from '../steps/command-line.ts';
import { known, type NodeCommand } from '../steps/step.ts';

/**
 * Time limits in ms. `kill`: for the command that kills a server. `typed`: for others; one waits for three
 * files of a starting node, 10 s each.
 */
const limits = { kill: 10_000, typed: 60_000 } as const;

/** A fault with the commands that a user would type for it. */
export interface PlannedFault {
  /** E.g. `Kill node-1`. */
  readonly title: string;
  /** Shown once it is done, e.g. `node-1 killed`. */
  readonly done: string;
  readonly lines: readonly { readonly on: string; readonly line: string }[];
  /** @throws LabError 'engine/*' | 'command/failed' */
  run(): Promise<void>;
  /**
   * How to bring the node or its server back, with the commands that a user would type. Null if a supervisor
   * restarts the server.
   */
  readonly remedy: { readonly by: NodeAction | NodeCommand; readonly lines: PlannedFault['lines'] } | null;
}

/** @param server the commands that kill the node's database server, and start it if no supervisor does */
export function planFault(
  fault: Fault,
  node: FoundNode,
  engine: Pick<Engine, 'nodes' | 'exec' | 'traits'>,
  server: { readonly kill: NodeCommand; readonly start: NodeCommand | null },
): PlannedFault {
  const name = node.node;
  /** @param connected whether the node is connected to its networks when this is typed */
  const typed = (action: NodeAction, connected = true) => {
    const addresses = node.attached.map((one) => ({ ...one, connected }));
    return nodeLines(engine.traits.lines.actions, action, node.name, addresses).map((line) => ({ on: 'engine', line }));
  };
  switch (fault) {
    case 'kill':
      return {
        title: `Kill ${name}`,
        done: `${name} killed`,
        lines: typed('kill'),
        run: () => engine.nodes.kill(node.id),
        remedy: { by: 'start', lines: typed('start') },
      };
    case 'pause':
      refuseLacking(engine, ['pause']);
      return {
        title: `Pause ${name}`,
        done: `${name} paused`,
        lines: typed('pause'),
        run: () => engine.nodes.pause(node.id),
        remedy: { by: 'resume', lines: typed('resume') },
      };
    case 'cut':
      return {
        title: `Disconnect ${name} from its networks`,
        done: `${name} disconnected`,
        lines: typed('cut'),
        run: async () => {
          for (const { network } of node.attached) await engine.nodes.disconnect(node.id, network);
        },
        remedy: { by: 'restore', lines: typed('restore', false) },
      };
    case 'process':
      return {
        title: `Kill the database server on ${name}`,
        done: `Database server on ${name} killed`,
        lines: [{ on: name, line: commandLine(server.kill) }],
        run: () => runIn(engine, node, server.kill, { timeout: limits.kill }),
        remedy:
          server.start === null ? null : { by: server.start, lines: [{ on: name, line: commandLine(server.start) }] },
      };
  }
}

/**
 * Runs a command in a node.
 * @param timeout milliseconds
 * @param captured the output of earlier commands. It gets that of this one
 * @throws LabError 'command/failed' with its output
 */
export async function runIn(
  engine: Pick<Engine, 'exec'>,
  node: FoundNode,
  command: NodeCommand,
  { timeout = limits.typed, captured = new Map() }: { timeout?: number; captured?: Map<string, string> } = {},
): Promise<void> {
  const words = known(command.words, captured);
  const result = await engine.exec(node.id, words, { timeout, ...inputOf(command, captured) });
  if (command.capture !== undefined) captured.set(command.capture.name, result.stdout.trim());
  if (result.exitCode === 0) return;
  const how = result.timedOut
    ? `on ${node.node} timed out after ${timeout / 1000} s`
    : `failed on ${node.node} with exit code ${result.exitCode}`;
  throw new LabError('command/failed', `"${words.join(' ')}" ${how}.`, {
    detail: `${result.stdout}${result.stderr}`,
  });
}
