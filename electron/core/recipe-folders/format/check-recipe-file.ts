import { outlineOf, type Outline } from './bash-outline.ts';
import type { Findings } from '../../../lib/files/shape/findings.ts';
import { readRecipeFile, type ReadOptions, type ReadRecipe } from './read-recipe-file.ts';
import type { RecipeFile } from './recipe-file.ts';
import { referrer } from './references.ts';
import { checkVariables, variablesIn } from './script-variables.ts';
import { scriptsOf, type RecipeScript } from './scripts-of.ts';
import { shown } from '../../../../shared/text/printable.ts';
import { codeOf, firstHidden } from '../../../lib/files/shape/values.ts';
import { connectVariables, variablesOf } from './variables.ts';

/**
 * {@link readRecipeFile} for a file that an author has just written: it also parses the scripts, and warns. It runs
 * nothing.
 */
export function checkRecipeFile(text: string, options: Pick<ReadOptions, 'reserved'> = {}): ReadRecipe {
  return readRecipeFile(text, { ...options, check });
}

function check(recipe: RecipeFile, found: Findings): void {
  const scripts = scriptsOf(recipe);
  // Aliases can repeat a long script many times.
  const known = new Map<string, Outline>();
  const outlines = scripts.map((script) => {
    const outline = known.get(script.text) ?? parsed(script.text);
    known.set(script.text, outline);
    return checkScript(script, outline, recipe, found);
  });
  if (outlines.every((outline) => outline !== null)) warnOfUnusedServices(outlines, recipe, found);
  warnOfConnect(recipe, found);
  warnOfCauses(recipe, found);
}

function warnOfCauses({ causes }: RecipeFile, found: Findings): void {
  for (const [index, { pattern, command }] of causes.entries()) {
    const at = (key: string) => ['causes', index, key];
    if (pattern.some((one) => /^[*\s]*$/.test(one)))
      found.warn(at('pattern'), ['This pattern matches every line.', 'Use words of the error.']);
    else if (pattern.some((one) => /^\^|\.\*|\\[dsw]|\$$/.test(one)))
      found.warn(at('pattern'), [
        'A pattern is no regular expression.',
        'Only `*` is special: it stands for any characters.',
      ]);
    if (command !== null && parsed(command).errors.length > 0)
      found.warn(at('command'), ['Bash cannot read this command.', 'Check its quotes and brackets.']);
  }
}

/** Null if the script cannot be parsed. */
function checkScript(script: RecipeScript, outline: Outline, recipe: RecipeFile, found: Findings): Outline | null {
  const { path } = script;
  if (!found.wasRead(path)) return null;
  checkSpelling(script, recipe, found);
  const [error] = outline.errors.toSorted((a, b) => a.at - b.at);
  if (error !== undefined) {
    const isCut = found.leafAt(path)?.scalar?.type === 'PLAIN';
    const fix = isCut
      ? 'Without quotes, YAML ends a value at ` #`, and between braces at a comma. Write `|` after the colon, and the script below it.'
      : 'Check its quotes and brackets, and that each `if`, loop and here-document is closed.';
    found.refuse(
      path,
      [`Bash cannot read this script: ${error.text.replaceAll(/[^ -~]/g, '?').slice(0, 100)}.`, fix],
      error.at,
    );
    return null;
  }
  checkVariables(script, outline, recipe, found);
  checkCommands(script, outline, recipe, found);
  return outline;
}

function parsed(text: string): Outline {
  try {
    return outlineOf(text);
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    return { errors: [{ text: 'it is nested too deeply', at: 0 }], uses: [], sets: new Set(), commands: [], bare: [] };
  }
}

/** Finds where YAML or an editor has made another script of it than its author sees. */
function checkSpelling(script: RecipeScript, recipe: RecipeFile, found: Findings): void {
  const { path, text } = script;
  const asBlock = 'Write `|` after the colon, and the script in the lines below it.';
  const hidden = firstHidden(text);
  if (hidden !== -1)
    found.refuse(
      path,
      [
        `This script has the invisible character ${codeOf(text.charAt(hidden))}.`,
        "Remove it, or write it as an escape in `$'…'`.",
      ],
      hidden,
    );
  const { type, tag } = found.leafAt(path)?.scalar ?? {};
  if (tag === '!') found.refuse(path, ['YAML drops the `!` at the start of this script.', asBlock]);
  const lines = found
    .sourceAt(path)
    .trim()
    .split(/\n\s*/)
    .slice(type === 'BLOCK_FOLDED' ? 1 : 0);
  const beginsCommand = (line: string, index: number) =>
    index > 0 && /^[\w[]/.test(line) && !/[|&;]$/.test(lines[index - 1] ?? '');
  if ((type === 'PLAIN' || type === 'BLOCK_FOLDED') && lines.some(beginsCommand))
    found.warn(path, ['YAML joins the lines of this script into one.', asBlock]);
  const { all } = variablesIn(script, recipe);
  for (const { 1: name = '', index } of text.matchAll(/\{\{ ?(\w+) ?\}\}/g))
    if (all.includes(name))
      found.warn(path, ['Quorate never changes the text of a script.', `Write \`$${name}\`.`], index);
}

const installers = ['apt', 'apt-get', 'pip', 'pip3'];

function checkCommands({ path }: RecipeScript, { commands, bare }: Outline, recipe: RecipeFile, found: Findings): void {
  for (const { text, at } of bare) {
    const { 0: character, index = 0 } = /[“”„‘’‚\u00a0\u202f]|^[–—]/.exec(text) ?? {};
    if (character === undefined) continue;
    const [what, plain] = /\s/.test(character)
      ? ['a space', 'space']
      : /[–—]/.test(character)
        ? ['an option', '`-` or `--`']
        : ['a quote', 'quote'];
    found.warn(
      path,
      [`Bash does not take ${codeOf(character)} (${character}) for ${what}.`, `Type a plain ${plain} instead.`],
      at + index,
    );
    break;
  }
  for (const [name, ...rest] of commands) {
    if (name?.text === 'eval')
      found.warn(
        path,
        ['`eval` runs whatever is in the values that it gets.', 'Use an array for a list of arguments.'],
        name.at,
      );
    if (name !== undefined && installers.includes(name.text) && rest.some(({ text }) => text === 'install'))
      found.warn(path, ['Nodes cannot reach the internet.', 'Install packages in the Dockerfile.'], name.at);
  }
  const refer = referrer(recipe, found);
  for (const { name, at } of serviceCommands(commands)) if (/^[\w-]+$/.test(name)) refer(path, name, 'service', at);
}

/** Each service that a `systemctl` names. */
function serviceCommands(commands: Outline['commands']) {
  return commands.flatMap(([program, ...words]) => {
    const [verb, ...names] = program?.text === 'systemctl' ? words.filter(({ text }) => !text.startsWith('-')) : [];
    // `kill` can also have a signal.
    if (verb?.text === 'kill') return [];
    return names.map(({ text, at }) => ({ verb: verb?.text, name: text.replace(/\.service$/, ''), at }));
  });
}

function warnOfUnusedServices(outlines: readonly Outline[], { services }: RecipeFile, found: Findings): void {
  const enabled = outlines
    .flatMap(({ commands }) => serviceCommands(commands))
    .flatMap(({ verb, name }) => (verb === 'enable' ? name : []));
  if (enabled.some((name) => name.includes('$')) || found.mistakes.length > 0) return;
  for (const { name } of services.filter((service) => !enabled.includes(service.name)))
    found.warn(
      ['services', name],
      [
        `No step enables the service "${shown(name)}", so it does not start with its node.`,
        `Run \`systemctl enable --now ${shown(name)}\` in \`bootstrap\` and \`join\`.`,
      ],
    );
}

function warnOfConnect({ connect, settings }: RecipeFile, found: Findings): void {
  const replaced: readonly string[] = connectVariables;
  const others = ['host', ...variablesOf.step, ...settings.map(({ key }) => key)].filter(
    (name) => !replaced.includes(name),
  );
  for (const [entry, { commands }] of connect.entries())
    for (const [line, command] of commands.entries())
      for (const { 1: name = '', index } of command.matchAll(/\$\{?(\w+)/g))
        if (others.includes(name))
          found.warn(
            ['connect', entry, 'commands', line],
            [`\`$${name}\` is not replaced here.`, 'Only `$port`, `$lab` and `$node` are. The address is 127.0.0.1.'],
            index,
          );
}
