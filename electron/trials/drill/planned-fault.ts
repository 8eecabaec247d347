import type { Fault } from '../../../shared/model/drill.ts';
import { nodeLines } from '../../../shared/node-lines.ts';
import type { NodeAction } from '../../../shared/model/node-action.ts';
import type { Engine } from '../../engines/engine.ts';
import type { FoundNode } from '../../engines/found.ts';
import { refuseLacking } from '../../engines/lacks.ts';
import type { NodeAccess } from '../../engines/node-access.ts';
import { commandLine } from '../../steps/command-line.ts';
import { plainOperator } from '../../steps/plain-operator.ts';
import type { NodeCommand } from '../../steps/step.ts';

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
  engine: Pick<Engine, 'nodes' | 'traits'> & NodeAccess,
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
        run: async () => void (await plainOperator(engine, { nodes: [node] }).run(server.kill)),
        remedy:
          server.start === null ? null : { by: server.start, lines: [{ on: name, line: commandLine(server.start) }] },
      };
  }
}
