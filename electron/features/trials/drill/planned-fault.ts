import type { DrillView, DrillFault } from '../../../../shared/model/drill.ts';
import type { NodeAction } from '../../../../shared/model/node-action.ts';
import { fillNodeCommandTemplates } from '../../../../shared/node-command-templates.ts';
import type { Engine } from '../../../engines/engine.ts';
import type { FoundNode } from '../../../engines/found-resources.ts';
import { assertEngineSupports } from '../../../engines/unsupported-features.ts';
import type { CanarySpec } from '../../../core/recipes/recipe.ts';
import { formatCommandLine } from '../../../core/steps/command-line.ts';
import type { NodeCommand } from '../../../core/steps/step.ts';

/** The fault that a drill injects, and how to undo it. */
export interface PlannedFault {
  /** The title of its step, e.g. `Kill node-1`. */
  readonly title: string;
  /** The event shown once the fault is injected, e.g. `node-1 killed`. */
  readonly faultEventText: string;
  /** How the fault is injected: an engine action on the node, or a command to run inside it. */
  readonly injection: NodeAction | NodeCommand;
  /** The commands that end the fault, as a user would type them. Null if a supervisor restarts the server. */
  readonly remedy: DrillView['remedy'] | null;
  /** The command that starts the killed server, if no supervisor does. */
  readonly startServerCommand?: NodeCommand;
}

/** Formats commands that run in nodes as the lines that a drill shows. */
export const formatNodeCommands = (commands: readonly NodeCommand[]): DrillView['remedy'] =>
  commands.map((command) => ({ on: command.node, line: formatCommandLine(command) }));

/** Formats the engine's commands for an action on a node, which is listed as it was before the drill. */
export function formatNodeAction(
  action: NodeAction,
  container: FoundNode,
  engine: Pick<Engine, 'traits'>,
): DrillView['remedy'] {
  const addresses = container.attachedNetworks.map((one) => ({ ...one, connected: action !== 'reconnect' }));
  const { nodeActionTemplates } = engine.traits.commandLines;
  return fillNodeCommandTemplates(nodeActionTemplates, action, container.name, addresses).map((line) => ({
    on: 'engine',
    line,
  }));
}

/**
 * Translates the kind of fault that the user chose into what is done to the node.
 * @throws LabError 'engine/refused' if the engine does not support the fault
 */
export function planDrillFault(
  fault: DrillFault,
  container: FoundNode,
  engine: Pick<Engine, 'traits'>,
  serverCommands: Pick<CanarySpec, 'buildKillServerCommand' | 'buildStartServerCommand'>,
): PlannedFault {
  const nodeName = container.node;
  const formatEngineCommands = (action: NodeAction) => formatNodeAction(action, container, engine);
  switch (fault) {
    case 'kill':
      return {
        title: `Kill ${nodeName}`,
        faultEventText: `${nodeName} killed`,
        injection: fault,
        remedy: formatEngineCommands('start'),
      };
    case 'pause':
      assertEngineSupports(engine, ['pause']);
      return {
        title: `Pause ${nodeName}`,
        faultEventText: `${nodeName} paused`,
        injection: fault,
        remedy: formatEngineCommands('resume'),
      };
    case 'cut':
      return {
        title: `Disconnect ${nodeName} from its networks`,
        faultEventText: `${nodeName} disconnected`,
        injection: fault,
        remedy: formatEngineCommands('reconnect'),
      };
    case 'process': {
      const start = serverCommands.buildStartServerCommand?.(nodeName);
      return {
        title: `Kill the database server on ${nodeName}`,
        faultEventText: `Database server on ${nodeName} killed`,
        injection: serverCommands.buildKillServerCommand(nodeName),
        ...(start === undefined
          ? { remedy: null }
          : { startServerCommand: start, remedy: formatNodeCommands([start]) }),
      };
    }
  }
}
