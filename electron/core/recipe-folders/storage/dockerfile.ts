import type { FolderProblem } from '../../../../shared/model/recipe-folder.ts';
import { largestRecipeFile } from '../format/recipe-file.ts';
import { problemIn } from './folder-files.ts';

/** The image that the nodes of all recipes are based on: a folder of `resources/images`. */
export const parentImage = 'node';

const parentName = `quorate/${parentImage}`;
const fromParent = new RegExp(`^([ \\t]*FROM[ \\t]+)${parentName}(?=[ \\t]+AS[ \\t]+[\\w.-]+[ \\t]*$|[ \\t]*$)`, 'gim');

interface Instruction {
  /** In capitals. */
  readonly word: string;
  /** With its continued lines. */
  readonly rest: string;
  readonly line: number;
}

type Refusal = readonly [message: string, fix: string];

/** The Dockerfile with the tag that its parent has in the engine. */
export const withParent = (text: string, tag: string): string => text.replaceAll(fromParent, `$1${tag}`);

const versionLine = /^([ \t]*ARG[ \t]+VERSION=)current(?=[ \t\r]*$)/gm;

/** Whether it can build the older image of `upgrade`. */
export const hasVersionLine = (text: string): boolean => text.search(versionLine) !== -1;

/** The Dockerfile of the older image, or of the usual one. */
export const inVersion = (text: string, isPrevious: boolean): string =>
  isPrevious ? text.replaceAll(versionLine, '$1previous') : text;

/**
 * Everything in a Dockerfile that Quorate does not build, or that would break its nodes. Earlier stages can begin with
 * any image.
 */
export function checkDockerfile(text: string): readonly FolderProblem[] {
  // All of it is shown before an approval.
  if (Buffer.byteLength(text) > largestRecipeFile)
    return [
      problemIn('Dockerfile', `It has more than ${largestRecipeFile / 1024} KiB.`, 'Move long commands to scripts.'),
    ];
  const lines = text.split('\n');
  const all = instructionsOf(lines);
  const from = all.findLast(({ word }) => word === 'FROM');
  const last = all.filter(({ line }) => line > (from?.line ?? 0));
  const user = last.findLast(({ word }) => word === 'USER');
  const refusals: (readonly [number, Refusal | null])[] = [
    ...lines.map((line, index) => [index + 1, refuseComment(line)] as const),
    ...all.map((one) => [one.line, refuseAnywhere(one)] as const),
    ...last.map((one) => [one.line, refuseInNodes(one)] as const),
  ];
  if (from === undefined || lines[from.line - 1]?.match(fromParent) === null)
    refusals.push([from?.line ?? 1, [`The image must be based on ${parentName}.`, `Write \`FROM ${parentName}\`.`]]);
  if (user !== undefined && !/^(root|0)(:(root|0))?$/.test(user.rest))
    refusals.push([user.line, ['A node has to start as root.', 'Give the service a `user` in recipe.yaml instead.']]);
  return refusals
    .flatMap(([line, refusal]) => (refusal === null ? [] : [{ ...problemIn('Dockerfile', ...refusal), line }]))
    .toSorted((a, b) => a.line - b.line);
}

/** As builders read it: comments and empty lines do not end a continued line. */
function instructionsOf(lines: readonly string[]): readonly Instruction[] {
  const joined: { text: string; line: number }[] = [];
  let open: { text: string; line: number } | undefined;
  for (const [index, text] of lines.entries()) {
    if (/^\s*(#|$)/.test(text)) continue;
    if (open === undefined) joined.push((open = { text: '', line: index + 1 }));
    const continues = /\\[ \t]*$/.test(text);
    open.text += continues ? text.trimEnd().slice(0, -1) : text;
    if (!continues) open = undefined;
  }
  return joined.map(({ text, line }) => {
    const [, word = '', rest = ''] = /^(\S*)\s*(.*)$/s.exec(text.trim()) ?? [];
    return { word: word.toUpperCase(), rest, line };
  });
}

function refuseComment(line: string): Refusal | null {
  if (/^# with \.\./.test(line)) return ['A recipe cannot use files outside its folder.', 'Copy them into it.'];
  if (/^\s*#\s*escape\s*=/i.test(line)) return ['Lines can only be continued with `\\`.', 'Remove this line.'];
  // Builders take these for spaces or line ends, and the review would not.
  return /[\v\f\u0085\u2028\u2029]/.test(line) ? ['This line has a control character.', 'Remove it.'] : null;
}

/** The builders of Docker and Podman differ in these, and Podman's could reach the host with them. */
function refuseAnywhere({ word, rest }: Instruction): Refusal | null {
  if (word === 'ONBUILD') return ['ONBUILD is not supported.', 'Write the instruction in the stage that needs it.'];
  if (word === 'RUN' && rest.startsWith('--'))
    return ['The classic builder has no options for RUN.', 'Remove the option, and COPY the files that it needs.'];
  if (['RUN', 'COPY', 'ADD'].includes(word) && /(^|\s)\d*<<-?\s*["']?[a-z_]/i.test(rest))
    return ['The classic builder has no here-documents.', 'Put the text in a file of the folder, and COPY it.'];
  return null;
}

function refuseInNodes({ word, rest }: Instruction): Refusal | null {
  if (word === 'VOLUME') return ['Snapshots would miss the data in a VOLUME.', 'Remove this line.'];
  if (word === 'CMD' || word === 'ENTRYPOINT')
    return [`${word} would replace the supervisor of the node.`, 'List the program under `services` in recipe.yaml.'];
  if (word !== 'LABEL') return null;
  const keys = rest.replaceAll(/\\.|"(?:\\.|[^"\\])*"|'[^']*'|=(?:\\.|"(?:\\.|[^"\\])*"|'[^']*'|[^\s"'\\])*/g, (part) =>
    part.startsWith('=') ? '=' : part,
  );
  if (keys.includes('$')) return ['The name of a label cannot have a variable.', 'Write it out.'];
  return /io\.quorate\./i.test(keys.replaceAll(/["'\\]/g, ''))
    ? ['The labels `io.quorate.*` say which lab a node belongs to, so an image cannot have them.', 'Remove the label.']
    : null;
}
