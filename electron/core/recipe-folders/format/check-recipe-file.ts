import { outlineScript, type ScriptOutline } from './bash-outline.ts';
import type { ValidationFindings } from '../../../lib/files/shape/findings.ts';
import { readRecipeFile, type ReadRecipeOptions, type RecipeFileResult } from './read-recipe-file.ts';
import type { RecipeFile } from './recipe-file.ts';
import { createReferenceChecker } from './references.ts';
import { checkScriptVariables, listScriptVariables } from './script-variables.ts';
import { listRecipeScripts, type RecipeScript } from './recipe-scripts.ts';
import { sanitiseInput } from '../../../../shared/text/printable.ts';
import { formatCodePoint, findHiddenCharacter } from '../../../lib/files/shape/values.ts';
import { connectVariables, variablesByScriptKind } from './variables.ts';

/**
 * Validates a `recipe.yaml` for its author. In addition to what {@link readRecipeFile} checks, it parses the scripts
 * and warns about likely errors. It runs none of them.
 */
export function checkRecipeFile(
  text: string,
  options: Pick<ReadRecipeOptions, 'reservedNames'> = {},
): RecipeFileResult {
  return readRecipeFile(text, { ...options, runExtraChecks: checkForAuthor });
}

/**
 * Runs the author's checks: first on each script, then on services, `connect` and `causes`. A script is checked through
 * its outline, which lists its syntax errors, commands and variables. Each error (`findings.refuse`) or warning has a
 * path of YAML keys, a `[message, fix]` pair, and optionally an offset into the value.
 */
function checkForAuthor(recipe: RecipeFile, findings: ValidationFindings): void {
  const scripts = listRecipeScripts(recipe);
  // Cache the outlines, because YAML aliases can repeat a long script many times.
  const outlineCache = new Map<string, ScriptOutline>();
  const outlines = scripts.map((script) => {
    const outline = outlineCache.get(script.text) ?? outlineScriptSafely(script.text);
    outlineCache.set(script.text, outline);
    return checkScript(script, outline, recipe, findings);
  });
  if (outlines.every((outline) => outline !== null)) warnAboutUnusedServices(outlines, recipe, findings);
  warnAboutConnectVariables(recipe, findings);
  warnAboutCausePatterns(recipe, findings);
}

/**
 * Checks the `causes` (known error messages of the product): their wildcard patterns, and the syntax of their repair
 * commands.
 */
function warnAboutCausePatterns({ causes }: RecipeFile, findings: ValidationFindings): void {
  for (const [index, { pattern: patterns, command }] of causes.entries()) {
    const pathOf = (key: string) => ['causes', index, key];
    const hasOnlyWildcards = patterns.some((text) => /^[*\s]*$/.test(text));
    // A leading `^`, a `.*`, a class such as `\d`, or a trailing `$`.
    const looksLikeRegex = patterns.some((text) => /^\^|\.\*|\\[dsw]|\$$/.test(text));
    if (hasOnlyWildcards)
      findings.warn(pathOf('pattern'), ['This pattern matches every line.', 'Use words of the error.']);
    else if (looksLikeRegex)
      findings.warn(pathOf('pattern'), [
        'A pattern is not a regular expression.',
        'Only `*` is special: it stands for any characters.',
      ]);
    if (command !== null && outlineScriptSafely(command).errors.length > 0)
      findings.warn(pathOf('command'), ['Bash cannot read this command.', 'Check its quotes and brackets.']);
  }
}

/**
 * Checks one script. Returns its outline, or null if the script's YAML value was invalid or the script has a syntax
 * error.
 */
function checkScript(
  script: RecipeScript,
  outline: ScriptOutline,
  recipe: RecipeFile,
  findings: ValidationFindings,
): ScriptOutline | null {
  const { path } = script;
  if (!findings.isValueValid(path)) return null;
  checkYamlPitfalls(script, recipe, findings);
  const [firstError] = outline.errors.toSorted((a, b) => a.offset - b.offset);
  if (firstError !== undefined) {
    // `PLAIN` is YAML's name for a value without quotes or a block indicator.
    const mayBeTruncated = findings.findLeaf(path)?.scalar?.type === 'PLAIN';
    const fix = mayBeTruncated
      ? 'Without quotes, YAML ends a value at ` #`, and between braces at a comma. Write `|` after the colon, and the script below it.'
      : 'Check its quotes and brackets, and that each `if`, loop and here-document is closed.';
    findings.refuse(
      path,
      // Characters other than printable ASCII are shown as `?`.
      [`Bash cannot read this script: ${firstError.text.replaceAll(/[^ -~]/g, '?').slice(0, 100)}.`, fix],
      firstError.offset,
    );
    return null;
  }
  checkScriptVariables(script, outline, recipe, findings);
  checkCommands(script, outline, recipe, findings);
  return outline;
}

/** Returns the outline of a script. Excessive nesting becomes a syntax error rather than an exception. */
function outlineScriptSafely(text: string): ScriptOutline {
  try {
    return outlineScript(text);
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    return {
      errors: [{ text: 'it is nested too deeply', offset: 0 }],
      variableUses: [],
      assignedVariables: new Set(),
      commands: [],
      unquotedFragments: [],
    };
  }
}

/**
 * Finds places where YAML or an editor makes the script differ from what its author sees: invisible characters, a
 * dropped `!`, folded lines, and `{{name}}` placeholders, which are not substituted.
 */
function checkYamlPitfalls(script: RecipeScript, recipe: RecipeFile, findings: ValidationFindings): void {
  const { path, text } = script;
  const literalBlockAdvice = 'Write `|` after the colon, and the script in the lines below it.';
  const hiddenCharacterOffset = findHiddenCharacter(text);
  if (hiddenCharacterOffset !== -1)
    findings.refuse(
      path,
      [
        `This script has the invisible character ${formatCodePoint(text.charAt(hiddenCharacterOffset))}.`,
        "Remove it, or write it as an escape in `$'…'`.",
      ],
      hiddenCharacterOffset,
    );
  const { type: scalarStyle, tag } = findings.findLeaf(path)?.scalar ?? {};
  if (tag === '!') findings.refuse(path, ['YAML drops the `!` at the start of this script.', literalBlockAdvice]);
  // The lines as written in the YAML file. The first line of a folded block is only its `>`.
  const sourceLines = findings
    .getSource(path)
    .trim()
    .split(/\n\s*/)
    .slice(scalarStyle === 'BLOCK_FOLDED' ? 1 : 0);
  // A line starts a new command if it begins with a word or `[`, and the previous line does not end in `|`, `&` or `;`.
  const beginsCommand = (line: string, index: number) =>
    index > 0 && /^[\w[]/.test(line) && !/[|&;]$/.test(sourceLines[index - 1] ?? '');
  const joinsLines = scalarStyle === 'PLAIN' || scalarStyle === 'BLOCK_FOLDED';
  if (joinsLines && sourceLines.some(beginsCommand))
    findings.warn(path, ['YAML joins the lines of this script into one.', literalBlockAdvice]);
  const { availableVariables } = listScriptVariables(script, recipe);
  // Matches `{{name}}` and `{{ name }}`.
  for (const { 1: name = '', index } of text.matchAll(/\{\{ ?(\w+) ?\}\}/g))
    if (availableVariables.includes(name))
      findings.warn(path, ['Quorate never changes the text of a script.', `Write \`$${name}\`.`], index);
}

const packageManagers = ['apt', 'apt-get', 'pip', 'pip3'];

/**
 * Warns about typographic characters, `eval` and package installation in a script, and checks that the services it
 * names exist.
 */
function checkCommands(
  { path }: RecipeScript,
  { commands, unquotedFragments }: ScriptOutline,
  recipe: RecipeFile,
  findings: ValidationFindings,
): void {
  for (const { text, offset } of unquotedFragments) {
    // Matches typographic quotes, non-breaking spaces, and a leading typographic dash.
    const { 0: character, index = 0 } = /[“”„‘’‚\u00a0\u202f]|^[–—]/.exec(text) ?? {};
    if (character === undefined) continue;
    const { intended, replacement } = describeTypographicCharacter(character);
    findings.warn(
      path,
      [
        `Bash does not take ${formatCodePoint(character)} (${character}) for ${intended}.`,
        `Type a plain ${replacement} instead.`,
      ],
      offset + index,
    );
    break; // One such warning per script is enough.
  }
  for (const [program, ...args] of commands) {
    if (program?.text === 'eval')
      findings.warn(
        path,
        ['`eval` runs whatever is in the values that it gets.', 'Use an array for a list of arguments.'],
        program.offset,
      );
    if (program !== undefined && packageManagers.includes(program.text) && args.some(({ text }) => text === 'install'))
      findings.warn(path, ['Nodes cannot reach the internet.', 'Install packages in the Dockerfile.'], program.offset);
  }
  const checkReference = createReferenceChecker(recipe, findings);
  for (const { name, at: offset } of listServiceCommands(commands)) {
    // A name such as `$service` is only known when the script runs.
    const isLiteralName = /^[\w-]+$/.test(name);
    if (isLiteralName) checkReference(path, name, 'service', offset);
  }
}

/** Lists each service that a `systemctl` command names, with the command's verb, such as `enable`. */
function listServiceCommands(commands: ScriptOutline['commands']) {
  return commands.flatMap(([program, ...args]) => {
    const [verb, ...names] = program?.text === 'systemctl' ? args.filter(({ text }) => !text.startsWith('-')) : [];
    // Skip `kill`, whose arguments may include a signal name.
    if (verb?.text === 'kill') return [];
    return names.map(({ text, offset }) => ({
      verb: verb?.text,
      name: text.replace(/\.service$/, ''),
      at: offset,
    }));
  });
}

function describeTypographicCharacter(character: string) {
  if (/\s/.test(character)) return { intended: 'a space', replacement: 'space' };
  if (/[–—]/.test(character)) return { intended: 'an option', replacement: '`-` or `--`' };
  return { intended: 'a quote', replacement: 'quote' };
}

/** Warns about each service that no script enables with `systemctl enable`. */
function warnAboutUnusedServices(
  outlines: readonly ScriptOutline[],
  { services }: RecipeFile,
  findings: ValidationFindings,
): void {
  const enabledServices = outlines
    .flatMap(({ commands }) => listServiceCommands(commands))
    .flatMap(({ verb, name }) => (verb === 'enable' ? name : []));
  // The list is unreliable if a service is named by a variable, or if the file has errors.
  if (enabledServices.some((name) => name.includes('$')) || findings.errors.length > 0) return;
  for (const { name } of services.filter((service) => !enabledServices.includes(service.name)))
    findings.warn(
      ['services', name],
      [
        `No step enables the service "${sanitiseInput(name)}", so it does not start with its node.`,
        `Run \`systemctl enable --now ${sanitiseInput(name)}\` in \`bootstrap\` and \`join\`.`,
      ],
    );
}

/**
 * Warns if a client command under `connect` uses a variable that is not substituted there, such as `$host` or a
 * setting.
 */
function warnAboutConnectVariables({ connect, settings }: RecipeFile, findings: ValidationFindings): void {
  const substitutedVariables: readonly string[] = connectVariables;
  const unsubstitutedVariables = ['host', ...variablesByScriptKind.step, ...settings.map(({ key }) => key)].filter(
    (name) => !substitutedVariables.includes(name),
  );
  for (const [connectionIndex, { commands }] of connect.entries())
    for (const [commandIndex, command] of commands.entries())
      for (const { 1: name = '', index } of command.matchAll(/\$\{?(\w+)/g))
        if (unsubstitutedVariables.includes(name))
          findings.warn(
            ['connect', connectionIndex, 'commands', commandIndex],
            [`\`$${name}\` is not replaced here.`, 'Only `$port`, `$lab` and `$node` are. The address is 127.0.0.1.'],
            index,
          );
}
