import { recipeShape } from '../../electron/recipe-folders/format/keys.ts';
import type { Key, Section } from '../../electron/files/shape/shape.ts';
import { code, linkTo, page, prose, table } from './markdown.ts';

const headingOf = ({ name }: Section) =>
  name
    .replace(/^(?:an?|the) /, '')
    .replaceAll('`', '')
    .replace(/^[a-z](?![a-z]+[A-Z])/, (letter) => letter.toUpperCase());

/** A section, and those inside it. */
const sectionsOf = (section: Section | undefined): readonly Section[] =>
  section === undefined
    ? []
    : [section, ...Object.values(section.keys).flatMap(({ shape }) => sectionsOf(shape.section))];

function rowOf([key, { shape, help, otherwise }]: readonly [string, Key<unknown>]): readonly string[] {
  const value = otherwise?.value;
  const isShown = typeof value === 'number' || (typeof value === 'string' && value !== '');
  return [
    otherwise === undefined ? `**${code(key)}**` : code(key),
    shape.section === undefined ? shape.what : linkTo(headingOf(shape.section), shape.what.replaceAll('`', '')),
    prose(isShown ? `${help} Default: ${code(value)}.` : help),
  ];
}

/** Every key of `recipe.yaml`. */
export function recipeFormatPage(): string {
  return page('The keys of recipe.yaml', [
    'Bold keys are required. [Your own recipes](../own-recipes.md) shows how they work together. Another page has the [variables](recipe-scripts.md#variables) of scripts and the fields of the [status line](recipe-scripts.md#the-status-line).',
    'The file is YAML 1.2 and has at most 48 KiB. It can have anchors, aliases and `<<`. Keys at the top that begin with `x-` are skipped, so they can hold anchors. Names and ids have at most 24 lower-case letters, digits and `-`. Editors can check the file against [`recipe.schema.json`](../../resources/recipe.schema.json).',
    ...[...new Set(sectionsOf(recipeShape.section))].flatMap((section) => [
      `## ${headingOf(section)}`,
      table(['key', 'value', 'meaning'], Object.entries(section.keys).map(rowOf)),
    ]),
  ]);
}
