import type { KeyDefinition, SectionDefinition } from '../../electron/lib/files/shape/shape.ts';
import { code, linkTo, prose, table } from './markdown.ts';

const headingOf = ({ name }: SectionDefinition) =>
  name
    .replace(/^(?:an?|the) /, '')
    .replaceAll('`', '')
    .replace(/^[a-z](?![a-z]+[A-Z])/, (letter) => letter.toUpperCase());

/** A section, and those inside it. */
const sectionsOf = (section: SectionDefinition | undefined): readonly SectionDefinition[] =>
  section === undefined
    ? []
    : [section, ...Object.values(section.keys).flatMap(({ shape }) => sectionsOf(shape.section))];

/** A key with its value and meaning. Required keys are bold. */
export function rowOf([key, { shape, help, defaultValue }]: readonly [
  string,
  KeyDefinition<unknown>,
]): readonly string[] {
  const value = defaultValue?.value;
  const isShown = typeof value === 'number' || (typeof value === 'string' && value !== '');
  return [
    defaultValue === undefined ? `**${code(key)}**` : code(key),
    shape.section === undefined
      ? shape.description
      : linkTo(headingOf(shape.section), shape.description.replaceAll('`', '')),
    prose(isShown ? `${help} Default: ${code(value)}.` : help),
  ];
}

/** A heading and a table of keys for each of these sections and those inside them, once each. */
export const sectionBlocks = (...sections: readonly (SectionDefinition | undefined)[]): readonly string[] =>
  [...new Set(sections.flatMap(sectionsOf))].flatMap((section) => [`## ${headingOf(section)}`, keysTable(section)]);

/** The keys of one section. */
export const keysTable = (section: SectionDefinition | undefined): string =>
  table(['key', 'value', 'meaning'], Object.entries(section?.keys ?? {}).map(rowOf));
