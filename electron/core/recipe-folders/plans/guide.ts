import type { LabView } from '../../../../shared/model/lab.ts';
import { formatShellLine } from '../../../../shared/text/shell-line.ts';
import { isWorking } from '../../recipes/by-hand.ts';
import { nodeCommand } from '../../recipes/commands.ts';
import type { GuideStep } from '../../steps/guide.ts';
import type { CommandArgument, NodeCommand } from '../../steps/step.ts';
import type { FileStep, RecipeFile } from '../format/recipe-file.ts';
import { findReplica } from '../../recipes/manual-promotion.ts';

/** Where `run-script --once NAME` notes that a step has succeeded, with its output if it has `save`. */
const onceFolder = '/var/lib/quorate/done';

/** One run of a step of `bootstrap` or `join`, in one node. */
export interface FolderGuideRequest extends Pick<GuideStep, 'id' | 'result' | 'subject'> {
  readonly step: FileStep;
  /** The other steps of its list, and the id that each has for the same subject. */
  readonly list: readonly { readonly step: FileStep; readonly id: string }[];
  /** The name under which the node notes the step's success, or null if it does not. */
  readonly onceName: string | null;
  /** The variables that every process in the node has, with `node` and `address` of the subject. */
  readonly inherited: Readonly<Record<string, string>>;
  /** The further variables of the step's `done` script. */
  readonly doneEnvironment: Readonly<Record<string, CommandArgument>>;
}

/**
 * Returns the command of a recipe's step as a step of its guide. The step's `done` script decides whether its result
 * exists. Without one, it does if the step has run, or if the node works as a member.
 */
export function withFolderGuide(file: RecipeFile, command: NodeCommand, request: FolderGuideRequest): NodeCommand {
  const { id, result, subject, step, list, onceName, inherited, doneEnvironment } = request;
  const { node, capture } = command;
  const { title, explanation = '', done = null, run, user } = step;
  const runDone = done !== null && {
    ...nodeCommand(node, 'run-script', ...(user === null ? [] : ['--user', user])),
    environment: doneEnvironment,
    stdin: [done],
  };
  const probe = runDone || (onceName === null ? undefined : nodeCommand(node, 'cat', `${onceFolder}/${onceName}`));
  const index = list.findIndex((one) => one.step === step);
  const lastStartIndex = list.findLastIndex((one) => /\b(?:systemctl|sv)\b/.test(one.step.run));
  // Membership proves nothing about the steps after the last start of a service, to a user who follows the guide.
  const previousId = lastStartIndex !== -1 && index > lastStartIndex ? list[index - 1]?.id : undefined;
  const isDone: GuideStep['isDone'] = (view, hasPassedProbe) =>
    worksAsMember(view, subject) && (previousId === undefined || (done === null && !hasPassedProbe(previousId)));
  const fill = (line: string, values: ReadonlyMap<string, string>) =>
    fillVariables(line, { ...inherited, ...command.environment }, values);
  return {
    ...command,
    guide: { id, result, subject, title, explanation, isDone, ...(probe && { probe }) },
    isMain: true,
    ...(capture && probe && { capture: { ...capture, recall: probe } }),
    formatMainLine: (values) => fill(findMainLine(run, file.programs), values),
    byHand: (values) => {
      const script = fill(run.trim(), values);
      const isSelfContained = !script.includes('\n') && !script.includes('$');
      if (!isSelfContained) return command;
      return command.words.length === 1 ? script : { ...nodeCommand(node, ...command.words), stdin: [script] };
    },
  };
}

const worksAsMember = ({ databases }: LabView, node: string): boolean =>
  databases.length > 0 &&
  databases.every((database) => {
    const replica = findReplica(database, node);
    // In a database with elections, a server without a vote is a learner, which may still have to be promoted.
    const isLearner = replica?.kind === 'standby' && database.replicas.some(({ kind }) => kind === 'leader');
    return replica !== undefined && isWorking(replica) && !isLearner;
  });

/**
 * Returns the last line of a script that runs one of the product's programs or starts a service, or else its first.
 * Dots stand for the other lines, since that line alone may do something else.
 */
export function findMainLine(script: string, programs: readonly string[]): string {
  const lines = script
    .replaceAll('\\\n', '')
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '' && !line.startsWith('#'));
  const runsProduct = (line: string) => [...programs, 'systemctl'].includes(line.split(' ')[0] ?? '');
  const index = Math.max(lines.findLastIndex(runsProduct), 0);
  return `${index > 0 ? '… ' : ''}${lines[index] ?? ''}${index < lines.length - 1 ? ' …' : ''}`;
}

/**
 * Puts known values in place of a script's variables, as Bash would expand them. It leaves alone what is in single
 * quotes, and a value whose characters mean something to the shell, unless that value is a whole quoted word.
 */
export function fillVariables(
  script: string,
  variables: Readonly<Record<string, CommandArgument>>,
  capturedValues: ReadonlyMap<string, string>,
): string {
  let isInDoubleQuotes = false;
  let text = '';
  const token = /\\.|"\$(\w+)"|\$(\w+)|\$\{(\w+)\}|'[^']*'|[^]/y;
  for (let match = token.exec(script); match !== null; match = token.exec(script)) {
    const [whole, quotedName, plainName, bracedName] = match;
    // Between double quotes, a single quote is an ordinary character, and a double quote ends them.
    const isOneCharacter = isInDoubleQuotes && /^["']./s.test(whole);
    const part = isOneCharacter ? whole.slice(0, 1) : whole;
    token.lastIndex = match.index + part.length;
    const variable = isOneCharacter ? undefined : variables[quotedName ?? plainName ?? bracedName ?? ''];
    const value = typeof variable === 'object' ? capturedValues.get(variable.captured) : variable;
    if (part === '"') isInDoubleQuotes = !isInDoubleQuotes;
    if (typeof value !== 'string') text += part;
    else if (quotedName !== undefined) text += formatShellLine([value]);
    else text += /^[\w.:/@=,+-]+$/.test(value) ? value : part;
  }
  return text;
}
