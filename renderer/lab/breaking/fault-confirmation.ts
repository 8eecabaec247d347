import type { LabView } from '../../../shared/model/lab.ts';
import type { NodeView } from '../../../shared/model/node.ts';
import { fillNodeCommandTemplates, type NodeCommandTemplates } from '../../../shared/node-command-templates.ts';
import type { NodeAction } from '../../../shared/model/node-action.ts';
import type { NodeGroup } from '../../../shared/model/zones.ts';
import { formatShellLine } from '../../../shared/text/shell-line.ts';
import type { ConfirmationQuestion } from '../../lib/questions.svelte.ts';
import { labWords } from '../words.ts';
import { describeFault } from './fault-forecast.ts';
import type { DisruptiveAction } from './disruptive-action.ts';

const words = labWords.break;

/**
 * Returns the commands that perform an action on a node, as a user would type them. Empty if the engine's command
 * templates are unknown.
 */
export function formatNodeActionCommands(
  commandTemplates: NodeCommandTemplates | null,
  lab: Pick<LabView, 'name'>,
  { name, addresses }: NodeView,
  action: NodeAction,
): readonly string[] {
  return commandTemplates === null
    ? []
    : fillNodeCommandTemplates(commandTemplates, action, `${lab.name}-${name}`, addresses);
}

/**
 * Builds the confirmation dialog for breaking a node: what happens to the databases, how the fault is injected, and
 * what a drill measures.
 */
export function buildFaultConfirmation(
  view: LabView,
  node: string,
  action: DisruptiveAction,
  options: {
    readonly commandTemplates: NodeCommandTemplates | null;
    readonly isDrill: boolean;
    readonly database?: string | undefined;
  },
): ConfirmationQuestion {
  const nodeView = view.nodes.find(({ name }) => name === node);
  const commands =
    nodeView === undefined || action === 'process'
      ? []
      : formatNodeActionCommands(options.commandTemplates, view, nodeView, action);
  const actionText = words.actionsOnNode[action](node);
  return {
    title: words.question(actionText),
    lead: describeFault(view, { kind: action, nodes: [node], isDrill: options.isDrill, database: options.database }),
    affectedObjects: [
      [words.howLabel, words.actionExplanations[action]],
      ...(commands.length === 0 ? [] : [[words.command, commands.map((line) => `\`${line}\``).join('\n')] as const]),
      ...(options.isDrill ? [[words.measured, words.measuredQuantity] as const] : []),
    ],
    cancelTitle: words.cancel,
    confirmTitle: options.isDrill ? words.andMeasure(actionText) : actionText,
    isDangerous: true,
  };
}

/** Builds the confirmation dialog for killing the nodes of a zone. */
export function buildZoneKillConfirmation(view: LabView, { name, nodes }: NodeGroup): ConfirmationQuestion {
  const actionText = words.actionsOnNode.kill(words.zone.label(name));
  return {
    title: words.question(actionText),
    lead: describeFault(view, { kind: 'kill', nodes }),
    affectedObjects: [
      [words.zone.nodesLabel, nodes.join(', ')],
      [words.howLabel, words.actionExplanations.kill],
      [words.command, `\`${formatShellLine(['quorate', 'kill', view.name, name])}\``],
    ],
    cancelTitle: words.cancel,
    confirmTitle: actionText,
    isDangerous: true,
  };
}
