import type { LabView } from '../../../shared/model/lab.ts';
import type { NodeView } from '../../../shared/model/node.ts';
import { nodeLines, type NodeLines } from '../../../shared/node-lines.ts';
import type { NodeAction } from '../../../shared/model/node-action.ts';
import type { Question } from '../../lib/questions.svelte.ts';
import { labWords } from '../words.ts';
import { consequences } from './expect.ts';
import type { Harm } from './harm.ts';

const words = labWords.break;

/** The commands of an action, as a user would type them. Empty if there is no engine. */
export function typedLines(
  lines: NodeLines | null,
  lab: Pick<LabView, 'name'>,
  { name, addresses }: NodeView,
  action: NodeAction,
): readonly string[] {
  return lines === null ? [] : nodeLines(lines, action, `${lab.name}-${name}`, addresses);
}

/** The confirmation before a node is broken: what happens to the databases, how it is done, and what is measured. */
export function harmQuestion(
  view: LabView,
  node: string,
  harm: Harm,
  more: { readonly lines: NodeLines | null; readonly measured: boolean },
): Question {
  const seen = view.nodes.find(({ name }) => name === node);
  const lines = seen === undefined || harm === 'process' ? [] : typedLines(more.lines, view, seen, harm);
  const does = words.does[harm](node);
  return {
    title: words.question(does),
    lead: consequences(view, node, more.measured),
    facts: [
      [words.how, words.means[harm]],
      ...(lines.length === 0 ? [] : [[words.command, lines.map((line) => `\`${line}\``).join('\n')] as const]),
      ...(more.measured ? [[words.measured, words.gap] as const] : []),
    ],
    keep: words.cancel,
    go: more.measured ? words.andMeasure(does) : does,
    danger: true,
  };
}
