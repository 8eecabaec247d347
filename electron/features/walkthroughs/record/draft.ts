import type { LabRequest, Setting } from '../../../../shared/model/request.ts';
import type { RecipeInfo } from '../../../../shared/model/recipe.ts';
import { writeYaml } from '../../../lib/files/write-yaml.ts';
import { maskPasswords } from '../../../lib/secrets/mask-passwords.ts';
import { tokenPattern } from '../../../lib/secrets/is-secret.ts';
import type { Deed } from '../../terminals/shell-history.ts';
import type { Recording } from './recording.ts';
import { proposeChecks } from './true-conditions.ts';

/** Longest title that is made from a command. */
const titleLength = 60;

/** Commands that print a token. */
const makesToken = /\b(?:add|token|invite)\b/;

/** A command of a draft, whose output can be saved for a later one. */
interface DraftCommand extends Deed {
  readonly save: string | null;
}

/**
 * The draft of a walkthrough: a step for each command that changed something, with checks for what changed. Commands
 * that changed nothing are in the step of the next one.
 * @param typed commands that were typed on nodes
 */
export function draftOf(
  recording: Recording,
  typed: readonly Deed[],
  recipe: RecipeInfo | null,
  minutes: number,
): string {
  const deeds = maskSecrets([...typed, ...recording.deeds].toSorted((a, b) => a.at - b.at));
  const steps: string[] = [];
  let blocks: string[] = [];
  for (const [index, deed] of deeds.entries()) {
    blocks.push(fenceOf(deed));
    const next = deeds[index + 1];
    // A command of Quorate is noticed by its effect, so what was true before that is what counts.
    const checks = proposeChecks(recording.before(deed.at), recording.before(next?.at ?? Infinity));
    if (checks.length === 0 && next !== undefined) continue;
    steps.push(
      [
        `## ${titleOf(deed)}`,
        'Say here what happens, and why.',
        ...blocks,
        ...(checks.length === 0 ? [] : [checks.join('\n')]),
      ].join('\n\n'),
    );
    blocks = [];
  }
  const front = writeYaml({ title: 'Draft', minutes, ...needsOf(recording.request, recipe) });
  return `---\n${front}---\n\nSay here in one sentence what one learns.\n\n${steps.join('\n\n')}\n`;
}

function needsOf(request: LabRequest | null, recipe: RecipeInfo | null): object {
  if (request === null) return {};
  const isDefault = ([key, value]: readonly [string, Setting]) =>
    recipe?.parameters.find((one) => one.key === key)?.default === value;
  const settings = Object.entries(request.settings)
    .filter((setting) => !isDefault(setting))
    .map(([key, value]) => [key, typeof value === 'string' ? maskPasswords(value) : value]);
  return {
    recipe: request.recipe,
    nodes: request.nodes,
    ...(settings.length === 0 ? {} : { settings: Object.fromEntries(settings) }),
  };
}

function fenceOf({ node, text, save }: DraftCommand): string {
  const place = node === null ? 'quorate' : `${node}${save === null ? '' : ` save=${save}`}`;
  // A fence must be longer than those in its text.
  const longest = Math.max(2, ...[...text.matchAll(/`+/g)].map(([ticks]) => ticks.length));
  const fence = '`'.repeat(longest + 1);
  return `${node === null ? '' : `On **${node}**:\n\n`}${fence}bash ${place}\n${text}\n${fence}`;
}

function titleOf({ text }: Deed): string {
  const [line = ''] = text.replace(' $lab', '').split('\n');
  return line.length > titleLength ? `${line.slice(0, titleLength)}…` : line;
}

/** Replaces tokens by `$token`, which the command that printed it saves, and passwords by `$PASSWORD`. */
function maskSecrets(deeds: readonly Deed[]): readonly DraftCommand[] {
  const masked = deeds.map((deed): DraftCommand => ({ ...deed, save: null }));
  const names = new Map<string, string>();
  for (const [index, deed] of masked.entries()) {
    const text = deed.text.replaceAll(tokenPattern, (secret) => {
      const known = names.get(secret);
      if (known !== undefined) return `$${known}`;
      const name = names.size === 0 ? 'token' : `token${names.size + 1}`;
      names.set(secret, name);
      const maker = masked.findLastIndex((one, at) => at < index && one.save === null && makesToken.test(one.text));
      const made = masked[maker];
      if (made !== undefined) masked[maker] = { ...made, save: name };
      return `$${name}`;
    });
    masked[index] = { ...(masked[index] ?? deed), text: maskPasswords(text) };
  }
  return masked;
}
