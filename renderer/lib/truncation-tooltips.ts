/**
 * Installs pointer listeners that show the full text of any element that is truncated with an ellipsis as a tooltip,
 * for as long as the pointer is on it.
 */
export function installTruncationTooltips(page: Document): void {
  // Gives the hovered element its original `title` back. Undefined while no tooltip has been added.
  let restoreTitle: (() => void) | undefined;
  page.addEventListener('pointerout', () => restoreTitle?.());
  page.addEventListener('pointerover', ({ target }) => {
    restoreTitle?.();
    if (!(target instanceof HTMLElement)) return;
    let truncated: HTMLElement | null = target;
    while (truncated !== null && !isTruncated(truncated)) truncated = truncated.parentElement;
    if (truncated === null) return;
    const fullText = truncated.innerText.trim();
    const existingTooltip = target.closest('[title]')?.getAttribute('title') ?? '';
    if (existingTooltip.includes(fullText)) return;
    const originalTitle = target.getAttribute('title');
    const tooltip = `${fullText}\n${existingTooltip}`.trim();
    target.title = tooltip;
    restoreTitle = () => {
      restoreTitle = undefined;
      // Leave the title alone if the app has set another one in the meantime.
      if (target.title !== tooltip) return;
      if (originalTitle === null) target.removeAttribute('title');
      else target.title = originalTitle;
    };
  });
}

function isTruncated(element: HTMLElement): boolean {
  const { textOverflow, webkitLineClamp } = getComputedStyle(element);
  return (
    (textOverflow === 'ellipsis' && element.scrollWidth > element.clientWidth) ||
    (webkitLineClamp !== 'none' && element.scrollHeight > element.clientHeight)
  );
}
