import { formerLinksByHeading } from './former-headings.ts';
import { formerPages } from './former-pages.ts';
import { resolveManualLink } from './tree.ts';

/** A heading of the manual, or the top of a page if `anchor` is `''`. `path` is relative to the project's root. */
export interface ManualTarget {
  readonly path: string;
  readonly anchor: string;
}

const resolveFromDocs = (link: string): ManualTarget => resolveManualLink(link, 'docs/') ?? { path: '', anchor: '' };

const successorsByFormerLink = new Map(
  Object.entries(formerLinksByHeading).flatMap(([heading, formerLinks]) =>
    formerLinks.map(resolveFromDocs).map(({ path, anchor }) => [`${path}#${anchor}`, resolveFromDocs(heading)]),
  ),
);

/**
 * Finds where a link leads today, even if an earlier release has written it. Returns null if the manual has no such
 * page, or no such heading on a page that still exists.
 */
export function findManualLinkTarget(
  { path, anchor }: ManualTarget,
  findPage: (path: string) => { readonly sections: readonly { readonly anchor: string }[] } | undefined,
): ManualTarget | null {
  const hasHeading = (pagePath: string) => findPage(pagePath)?.sections.some((one) => one.anchor === anchor) === true;
  const exists = findPage(path) !== undefined;
  if (exists && (anchor === '' || hasHeading(path))) return { path, anchor };
  const successor = successorsByFormerLink.get(`${path}#${anchor}`);
  if (successor !== undefined) return successor;
  const formerPage = formerPages.find(([oldFile]) => `docs/${oldFile}` === path);
  if (exists || formerPage === undefined) return null;
  const merged = resolveFromDocs(formerPage[2]);
  return hasHeading(merged.path) ? { path: merged.path, anchor } : merged;
}
