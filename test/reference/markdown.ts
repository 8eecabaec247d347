/** The generated regions of one page by their names. Each is a list of Markdown blocks. */
export type Regions = Readonly<Record<string, readonly string[]>>;

const regionPattern = /^<!-- generated: ([\w-]+) -->$[^]*?^<!-- end generated -->$/gm;

/**
 * Replaces the text between each pair of markers in a page, and leaves the rest as it was written.
 * @throws if the page does not have exactly these regions
 */
export function fillRegions(page: string, regions: Regions): string {
  const marked = [...page.matchAll(regionPattern)].map(([, name]) => name).toSorted();
  const expected = Object.keys(regions).toSorted();
  if (marked.join() !== expected.join())
    throw new Error(`The page marks the regions [${marked.join(', ')}], but needs [${expected.join(', ')}].`);
  return page.replaceAll(regionPattern, (_, name: string) =>
    [`<!-- generated: ${name} -->`, ...(regions[name] ?? []), '<!-- end generated -->']
      .filter((block) => block !== '')
      .join('\n\n'),
  );
}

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
