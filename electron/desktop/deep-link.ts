import * as v from 'valibot';

/** The parameters of a `quorate://` link. A link can only deploy a recipe, and the user has to confirm that. */
const deployLink = v.strictObject({
  recipe: v.pipe(v.string(), v.regex(/^[a-z][a-z0-9-]{0,31}$/)),
  name: v.optional(v.pipe(v.string(), v.regex(/^[a-z][a-z0-9-]{0,31}$/))),
  nodes: v.optional(v.pipe(v.string(), v.regex(/^[1-9]\d?$/))),
});

/**
 * Turns `quorate://deploy/RECIPE?nodes=5&name=N` into the route `#/link?recipe=…`, where the page asks for
 * confirmation. Returns null for any other link, since links can come from untrusted sources.
 */
export function parseDeepLink(link: string): string | null {
  if (link.length > 512 || !URL.canParse(link)) return null;
  const url = new URL(link);
  if (url.protocol !== 'quorate:' || url.host !== 'deploy') return null;
  const parsed = v.safeParse(deployLink, { recipe: url.pathname.slice(1), ...Object.fromEntries(url.searchParams) });
  return parsed.success ? `#/link?${new URLSearchParams(parsed.output as Record<string, string>).toString()}` : null;
}

/** Finds the first `quorate://` link in the arguments of a process, which is how Linux and Windows pass one. */
export function findDeepLinkArgument(argv: readonly string[]): string | undefined {
  return argv.find((argument) => argument.startsWith('quorate://'));
}
