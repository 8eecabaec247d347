import { targetOf, type BuiltPage } from './tree.ts';

/** A page of the manual. `path` is from the root of the project, e.g. `docs/trials.md`. */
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

const pagesAt = (paths: readonly string[]) => paths.flatMap((path) => pageAt(path) ?? []);

/**
 * The groups of the README's table, with their pages. The first also has the README. Links also lead to the pages of
 * the node images and recipe folders.
 */
export const manualGroups = (all.get('README.md')?.listed ?? []).map(({ title, urls }, index) => ({
  title,
  pages: pagesAt(index === 0 ? ['README.md', ...urls] : urls),
}));

/** The pages of all groups. */
export const manualPages = manualGroups.flatMap(({ pages }) => pages);
