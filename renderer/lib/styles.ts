/** Milliseconds before the next attempt, e.g. while the networks of a lab are created one after the other. */
const pauses = [0, 50, 100, 200, 400, 800, 1600, 3200];

/**
 * Loads each style sheet again that failed to load. Browsers cancel requests if a network of this machine is added or
 * removed (Chromium 156: `ERR_NETWORK_CHANGED`), which happens when a lab starts. Modules only run after all style
 * sheets have loaded or failed (HTML, "The end" of parsing). Resolves when all are loaded, or after the last attempt.
 */
export async function loadStyles(document: Document): Promise<void> {
  const links = [...document.querySelectorAll<HTMLLinkElement>('link[rel="stylesheet"]')];
  await Promise.all(links.map(load));
}

async function load(link: HTMLLinkElement): Promise<void> {
  let last = link;
  let isLoaded = hasLoaded(link);
  for (const pause of pauses) {
    if (isLoaded) return;
    await new Promise((resolve) => setTimeout(resolve, pause));
    const copy = link.cloneNode() as HTMLLinkElement;
    isLoaded = await new Promise<boolean>((resolve) => {
      copy.addEventListener('load', () => resolve(true));
      copy.addEventListener('error', () => resolve(false));
      last.replaceWith(copy);
    });
    last = copy;
  }
}

/** In Chromium, a style sheet that failed to load also has a `sheet`, but reading its rules throws. */
function hasLoaded({ sheet }: HTMLLinkElement): boolean {
  try {
    return sheet !== null && sheet.cssRules.length > 0;
  } catch {
    return false;
  }
}

/** Resolves when the bundled fonts are decoded, since a terminal measures its letters only once. */
export async function loadFonts({ fonts }: Document): Promise<void> {
  await Promise.allSettled([...fonts].map((font) => font.load()));
}
