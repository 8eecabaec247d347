/** Moves the focus to the next or previous visible region (`data-region`) in reading order, for F6 and Shift+F6. */
export function focusNextRegion(document: Document, backwards: boolean): void {
  const regions = [...document.querySelectorAll<HTMLElement>('[data-region]')].filter(
    (region) => region.offsetParent !== null || region.getClientRects().length > 0,
  );
  const currentIndex = regions.findLastIndex((region) => region.contains(document.activeElement));
  const step = backwards ? -1 : 1;
  // If the focus is in no region, start at the first or the last one.
  const startIndex = backwards ? regions.length - 1 : 0;
  const nextIndex = currentIndex < 0 ? startIndex : (currentIndex + step + regions.length) % regions.length;
  const region = regions[nextIndex];
  if (region === undefined) return;
  if (!region.hasAttribute('tabindex')) region.tabIndex = -1;
  region.focus();
}

/** Whether an element is in a terminal, whose program needs all keys. */
export function isInsideTerminal(target: EventTarget | null): boolean {
  return target instanceof Element && target.closest('.xterm') !== null;
}
