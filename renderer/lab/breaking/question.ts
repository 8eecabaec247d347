import type { LabView } from '../../../shared/model/lab.ts';
import type { NodeView } from '../../../shared/model/node.ts';
import { nodeLines, type NodeLines } from '../../../shared/node-lines.ts';
import type { NodeAction } from '../../../shared/model/node-action.ts';
import type { Question } from '../../lib/questions.svelte.ts';
import { labWords } from '../words.ts';
import { consequences } from './expect.ts';
import type { Harm } from './harm.ts';

const words = labWords.break;

/**
 * Returns the commands that perform an action on a node, as a user would type them. Empty if the engine's commands
 * (`lines`) are unknown.
 */
export function typedLines(
  lines: NodeLines | null,
  lab: Pick<LabView, 'name'>,
  { name, addresses }: NodeView,
  action: NodeAction,
): readonly string[] {
  return lines === null ? [] : nodeLines(lines, action, `${lab.name}-${name}`, addresses);
}

/**
 * Builds the confirmation dialog for breaking a node: what happens to the databases, how the fault is injected, and
 * what is measured.
 */
export function harmQuestion(
  view: LabView,
  node: string,
  harm: Harm,
  options: { readonly lines: NodeLines | null; readonly measured: boolean },
): Question {
  const nodeView = view.nodes.find(({ name }) => name === node);
  const lines = nodeView === undefined || harm === 'process' ? [] : typedLines(options.lines, view, nodeView, harm);
  const actionText = words.does[harm](node);
  return {
    title: words.question(actionText),
    lead: consequences(view, node, options.measured),
    facts: [
      [words.how, words.means[harm]],
      ...(lines.length === 0 ? [] : [[words.command, lines.map((line) => `\`${line}\``).join('\n')] as const]),
      ...(options.measured ? [[words.measured, words.gap] as const] : []),
    ],
    keep: words.cancel,
    go: options.measured ? words.andMeasure(actionText) : actionText,
    danger: true,
  };
}
