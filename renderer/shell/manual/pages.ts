import { isMovedPage, resolveManualLink, type BuiltManualPage } from './tree.ts';

/** A page of the built-in manual. `path` is relative to the root of the project, e.g. `docs/trials.md`. */
export interface ManualPage extends BuiltManualPage {
  readonly path: string;
}

const projectRoot = '../../../';
// A plugin in `vite.config.ts` converts the Markdown files. They are part of the bundle, so the manual needs no
// network.
const pagesByImportPath = import.meta.glob<BuiltManualPage>(
  [
    '../../../README.md',
    '../../../docs/*.md',
    '../../../docs/{contributing,reference}/*.md',
    '../../../resources/{images,recipes}/*/README.md',
  ],
  { eager: true, query: '?manual', import: 'default' },
);
const pagesByPath = new Map(
  Object.entries(pagesByImportPath)
    .filter(([, page]) => !isMovedPage(page))
    .map(([file, page]) => [file.slice(projectRoot.length), page]),
);

const pictureUrlsByImportPath = import.meta.glob<string>('../../../docs/pictures/*.png', {
  eager: true,
  import: 'default',
});

/**
 * Returns the URL of a picture in the app's bundle.
 * @param url the picture's URL as it is written on the page at `pagePath`
 */
export const findManualPictureUrl = (url: string, pagePath: string): string | undefined =>
  pictureUrlsByImportPath[`${projectRoot}${resolveManualLink(url, pagePath)?.path}`];

/** The page that the manual opens with. */
export const firstManualPage = 'docs/app.md';

/** Returns the manual's page with this path, or undefined if there is none. */
export function findManualPage(path: string): ManualPage | undefined {
  const page = pagesByPath.get(path);
  return page === undefined ? undefined : { ...page, path };
}

const findPages = (paths: readonly string[]) => paths.flatMap((path) => findManualPage(path) ?? []);

/** All pages, including those that the navigation does not list. */
export const allManualPages = findPages([...pagesByPath.keys()]);

const readmeContentsGroups = pagesByPath.get('README.md')?.contentsGroups ?? [];

/**
 * The manual's navigation: the groups of the README's table of contents, with their pages. The first group also has the
 * README. The other pages, such as those of node images, are reached through links and the search.
 */
export const manualGroups = readmeContentsGroups.map(({ title, urls }, index) => ({
  title,
  pages: findPages(index === 0 ? ['README.md', ...urls] : urls),
}));

/** The pages of all groups. */
export const manualPages = manualGroups.flatMap(({ pages }) => pages);
