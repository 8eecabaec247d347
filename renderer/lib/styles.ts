/**
 * The delay before each retry. They add up to several seconds, to outlast the creation of a lab's networks one after
 * the other.
 */
const retryDelaysMs = [0, 50, 100, 200, 400, 800, 1600, 3200];

/**
 * Reloads each style sheet that failed to load. Resolves when all are loaded, or after the last attempt.
 * Browsers cancel requests if a network of this machine is added or removed (Chromium 156: `ERR_NETWORK_CHANGED`),
 * which happens when a lab starts.
 * The browser's own attempt has finished by the time of this call, because modules only run after all style sheets have
 * loaded or failed (HTML standard, "The end" of parsing).
 */
export async function loadStyles(document: Document): Promise<void> {
  const links = [...document.querySelectorAll<HTMLLinkElement>('link[rel="stylesheet"]')];
  await Promise.all(links.map(reloadIfFailed));
}

/** Replaces a link that has not loaded with a clone, which makes the browser request the style sheet again. */
async function reloadIfFailed(link: HTMLLinkElement): Promise<void> {
  let currentLink = link;
  let isLoaded = hasLoaded(link);
  for (const delayMs of retryDelaysMs) {
    if (isLoaded) return;
    await new Promise((resolve) => setTimeout(resolve, delayMs));
    const copy = link.cloneNode() as HTMLLinkElement;
    isLoaded = await new Promise<boolean>((resolve) => {
      copy.addEventListener('load', () => resolve(true));
      copy.addEventListener('error', () => resolve(false));
      currentLink.replaceWith(copy);
    });
    currentLink = copy;
  }
}

/** Whether a style sheet has loaded. In Chromium, one that failed also has a `sheet`, but reading its rules throws. */
function hasLoaded({ sheet }: HTMLLinkElement): boolean {
  try {
    return sheet !== null && sheet.cssRules.length > 0;
  } catch {
    return false;
  }
}

/** Loads the bundled fonts. The app waits for this, because a terminal measures its character size only once. */
export async function loadFonts({ fonts }: Document): Promise<void> {
  await Promise.allSettled([...fonts].map((font) => font.load()));
}
