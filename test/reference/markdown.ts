/** A page of the reference from its blocks. Empty ones are left out. */
export const page = (title: string, blocks: readonly string[]): string =>
  `${['<!-- Written by `npm run reference` from the code. Do not edit. -->', `# ${title}`, ...blocks].filter((block) => block !== '').join('\n\n')}\n`;

export const code = (text: string | number | boolean): string => `\`${text}\``;

/** A table, or `''` if it has no rows. */
export function table(headings: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]) => `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`;
  return rows.length === 0 ? '' : [line(headings), `|${'---|'.repeat(headings.length)}`, ...rows.map(line)].join('\n');
}

/** A link to a heading of the same page, with the anchor that GitHub gives it. */
export const linkTo = (heading: string, text = heading): string =>
  `[${text}](#${heading
    .toLowerCase()
    .replaceAll(/[^\w -]/g, '')
    .replaceAll(' ', '-')})`;

/** Text of the app, in which Markdown would take `<name>` for HTML. */
export const prose = (text: string): string =>
  text.replaceAll(/`[^`]*`|</g, (found) => (found === '<' ? '\\<' : found)).replaceAll('\n', ' ');

/** Begins with a capital letter and ends with a full stop. */
export const sentence = (text: string): string =>
  `${text.charAt(0).toUpperCase()}${text.slice(1).replace(/\.?$/, '.')}`;

/** A whole number of KiB or MiB. */
export const size = (bytes: number): string =>
  bytes % 2 ** 20 === 0 ? `${bytes / 2 ** 20} MiB` : `${bytes / 1024} KiB`;
