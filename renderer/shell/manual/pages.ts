import { targetOf, type BuiltPage } from './tree.ts';

/** A page of the manual. `path` is from the root of the project, e.g. `docs/drills.md`. */
export interface ManualPage extends BuiltPage {
  readonly path: string;
}

const root = '../../../';
// `vite.config.ts` converts these. They are part of the script, so the manual needs no network.
const files = import.meta.glob<BuiltPage>(
  ['../../../README.md', '../../../docs/**/*.md', '../../../resources/{images,recipes}/*/README.md'],
  { eager: true, query: '?manual', import: 'default' },
);
const all = new Map(Object.entries(files).map(([file, page]) => [file.slice(root.length), page]));

const pictures = import.meta.glob<string>('../../../docs/pictures/*.png', { eager: true, import: 'default' });

/** Where the app has a picture. @param url as it is written on the page at `from` */
export const pictureAt = (url: string, from: string): string | undefined =>
  pictures[`${root}${targetOf(url, from)?.path}`];

/** The page that the manual opens with. */
export const firstPage = 'docs/app.md';

export function pageAt(path: string): ManualPage | undefined {
  const page = all.get(path);
  return page === undefined ? undefined : { ...page, path };
}

const order = new Set([firstPage, ...(all.get('README.md')?.listed ?? []), ...all.keys()]);

/** The guides in the order of the README's table, then the README. Links also lead to the pages of the node images and recipe folders. */
export const manualPages = [...[...order].filter((path) => path.startsWith('docs/')), 'README.md'].flatMap(
  (path) => pageAt(path) ?? [],
);
