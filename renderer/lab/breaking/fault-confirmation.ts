import type { LabView } from '../../../shared/model/lab.ts';
import type { NodeView } from '../../../shared/model/node.ts';
import { fillNodeCommandTemplates, type NodeCommandTemplates } from '../../../shared/node-lines.ts';
import type { NodeAction } from '../../../shared/model/node-action.ts';
import type { ConfirmationQuestion } from '../../lib/questions.svelte.ts';
import { labWords } from '../words.ts';
import { describeNodeLoss } from './forecast.ts';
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
  options: { readonly lines: NodeCommandTemplates | null; readonly measured: boolean },
): ConfirmationQuestion {
  const nodeView = view.nodes.find(({ name }) => name === node);
  const commands =
    nodeView === undefined || action === 'process'
      ? []
      : formatNodeActionCommands(options.lines, view, nodeView, action);
  const actionText = words.does[action](node);
  return {
    title: words.question(actionText),
    lead: describeNodeLoss(view, node, options.measured),
    facts: [
      [words.how, words.means[action]],
      ...(commands.length === 0 ? [] : [[words.command, commands.map((line) => `\`${line}\``).join('\n')] as const]),
      ...(options.measured ? [[words.measured, words.gap] as const] : []),
    ],
    cancelTitle: words.cancel,
    confirmTitle: options.measured ? words.andMeasure(actionText) : actionText,
    danger: true,
  };
}
