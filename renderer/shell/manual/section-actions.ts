import type { PaletteAction } from '../../lib/actions.svelte.ts';
import { words } from '../../lib/words.ts';
import { listFormerPageNames } from './former-pages.ts';
import type { BuiltManualPage } from './tree.ts';

/**
 * Builds a command palette entry for each heading of the manual. A page's first heading is left out unless it has
 * keywords or former names, since the page already has an entry.
 */
export function buildManualSectionActions(
  pages: readonly (BuiltManualPage & { readonly path: string })[],
  openSection: (path: string, anchor: string) => void,
): readonly PaletteAction[] {
  return pages.flatMap(({ path, title, sections }) =>
    sections.flatMap(({ heading, anchor, searchKeywords: ownKeywords }, index): PaletteAction[] => {
      const keywords = [ownKeywords, ...listFormerPageNames(path, anchor)].join(' ');
      const isPageTitle = index === 0;
      return isPageTitle && keywords === ''
        ? []
        : [
            {
              // The id uses the index, because a page can have the same heading twice.
              id: `manual:${path}:${index}`,
              group: words.palette.groups.help,
              title: words.manual.pageTitle(isPageTitle ? heading : `${title}, ${heading}`),
              keywords,
              isReference: true,
              run: () => openSection(path, anchor),
            },
          ];
    }),
  );
}
