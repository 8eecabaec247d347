import type { LabRequest, Setting } from '../../../../shared/model/request.ts';
import type { RecipeInfo } from '../../../../shared/model/recipe.ts';
import { serialiseYaml } from '../../../lib/files/write-yaml.ts';
import { maskPasswords } from '../../../lib/secrets/mask-passwords.ts';
import { tokenPattern } from '../../../lib/secrets/is-secret.ts';
import type { ShellHistoryEntry } from '../../terminals/shell-history.ts';
import type { LabRecording } from './recording.ts';
import { proposeChecks } from './true-conditions.ts';
import { toZonesInput } from '../../../../shared/model/zone-layout.ts';

/** The maximum length of a step title that is made from a command. */
const maxTitleLength = 60;

/** Matches commands that may print a join token, such as `microovn cluster add`. */
const tokenCommandPattern = /\b(?:add|token|invite)\b/;

/** A command of a draft. */
interface DraftCommand extends ShellHistoryEntry {
  /** The variable that stores the command's output for a later command, or null. */
  readonly outputVariable: string | null;
}

/**
 * Builds the Markdown draft of a walkthrough from a recording of what the user did in a lab. Each command that changed
 * something becomes a step, with checks (conditions on the lab) for what changed. A command that changed nothing goes
 * into the step of the next command.
 * @param recording the lab's states over time, and the `quorate` commands that were inferred from their changes
 * @param typedCommands the commands that the user typed on nodes
 * @param minutes the duration that the front matter states
 */
export function buildWalkthroughDraft(
  recording: LabRecording,
  typedCommands: readonly ShellHistoryEntry[],
  recipe: RecipeInfo | null,
  minutes: number,
): string {
  const commands = maskSecrets([...typedCommands, ...recording.inferredCommands].toSorted((a, b) => a.at - b.at));
  const steps: string[] = [];
  let pendingFences: string[] = [];
  for (const [index, command] of commands.entries()) {
    pendingFences.push(formatFence(command));
    const nextCommand = commands[index + 1];
    // A command's effect is the change in the lab from this command to the next. An inferred command is timestamped
    // when its effect appears, so take the state strictly before each timestamp.
    const checks = proposeChecks(
      recording.getConditionsBefore(command.at),
      recording.getConditionsBefore(nextCommand?.at ?? Infinity),
    );
    if (checks.length === 0 && nextCommand !== undefined) continue;
    steps.push(
      [
        `## ${deriveTitle(command)}`,
        'Say here what happens, and why.',
        ...pendingFences,
        ...(checks.length === 0 ? [] : [checks.join('\n')]),
      ].join('\n\n'),
    );
    pendingFences = [];
  }
  const frontMatter = serialiseYaml({ title: 'Draft', minutes, ...buildLabFrontMatter(recording.request, recipe) });
  return `---\n${frontMatter}---\n\nSay here in one sentence what one learns.\n\n${steps.join('\n\n')}\n`;
}

/**
 * Returns the front matter keys that describe the lab: its recipe, size, and the settings that differ from their
 * defaults.
 */
function buildLabFrontMatter(request: LabRequest | null, recipe: RecipeInfo | null): object {
  if (request === null) return {};
  const isDefault = ([key, value]: readonly [string, Setting]) =>
    recipe?.parameters.find((one) => one.key === key)?.default === value;
  const settings = Object.entries(request.settings)
    .filter((setting) => !isDefault(setting))
    .map(([key, value]) => [key, typeof value === 'string' ? maskPasswords(value) : value]);
  return {
    recipe: request.recipe,
    nodes: request.nodes,
    ...(request.zones && { zones: toZonesInput(request.zones) }),
    ...(settings.length === 0 ? {} : { settings: Object.fromEntries(settings) }),
  };
}

/** Formats a command as a code fence that names its node, or `quorate` for a command of Quorate itself. */
function formatFence({ node, text, outputVariable }: DraftCommand): string {
  const isQuorateCommand = node === null;
  const saveAttribute = outputVariable === null ? '' : ` save=${outputVariable}`;
  const target = isQuorateCommand ? 'quorate' : `${node}${saveAttribute}`;
  const introduction = isQuorateCommand ? '' : `On **${node}**:\n\n`;
  // A fence has at least three backticks, and more than any run of backticks in the text.
  const longestBacktickRun = Math.max(2, ...[...text.matchAll(/`+/g)].map(([ticks]) => ticks.length));
  const fence = '`'.repeat(longestBacktickRun + 1);
  return `${introduction}${fence}bash ${target}\n${text}\n${fence}`;
}

function deriveTitle({ text }: ShellHistoryEntry): string {
  // Inferred commands name the lab as `$lab`, e.g. `quorate member add $lab`. Leave that out of the title.
  const [line = ''] = text.replace(' $lab', '').split('\n');
  return line.length > maxTitleLength ? `${line.slice(0, maxTitleLength)}…` : line;
}

/**
 * Replaces the secrets in commands. A token becomes a variable such as `$token`, which is also set as the
 * `outputVariable` of the command that printed the token. A password becomes `$PASSWORD`.
 */
function maskSecrets(commands: readonly ShellHistoryEntry[]): readonly DraftCommand[] {
  const masked = commands.map((command): DraftCommand => ({ ...command, outputVariable: null }));
  const variableByToken = new Map<string, string>();
  for (const [index, command] of masked.entries()) {
    const text = command.text.replaceAll(tokenPattern, (token) => {
      const existingName = variableByToken.get(token);
      if (existingName !== undefined) return `$${existingName}`;
      const name = variableByToken.size === 0 ? 'token' : `token${variableByToken.size + 1}`;
      variableByToken.set(token, name);
      assignToTokenProducer(masked, index, name);
      return `$${name}`;
    });
    masked[index] = { ...(masked[index] ?? command), text: maskPasswords(text) };
  }
  return masked;
}

/**
 * Sets `outputVariable` on the command that is assumed to have printed a token: the latest one before `consumerIndex`
 * that may print a token and has no variable yet. It changes `commands` in place.
 */
function assignToTokenProducer(commands: DraftCommand[], consumerIndex: number, variableName: string): void {
  const producerIndex = commands.findLastIndex(
    ({ outputVariable, text }, index) =>
      index < consumerIndex && outputVariable === null && tokenCommandPattern.test(text),
  );
  const producer = commands[producerIndex];
  if (producer !== undefined) commands[producerIndex] = { ...producer, outputVariable: variableName };
}
