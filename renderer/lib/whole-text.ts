/** Gives every text that ends in an ellipsis its whole text as a tooltip, for as long as the pointer is on it. */
export function showWholeTexts(page: Document): void {
  let restore: (() => void) | undefined;
  page.addEventListener('pointerout', () => restore?.());
  page.addEventListener('pointerover', ({ target }) => {
    restore?.();
    if (!(target instanceof HTMLElement)) return;
    let cut: HTMLElement | null = target;
    while (cut !== null && !isCut(cut)) cut = cut.parentElement;
    if (cut === null) return;
    const whole = cut.innerText.trim();
    const other = target.closest('[title]')?.getAttribute('title') ?? '';
    if (other.includes(whole)) return;
    const own = target.getAttribute('title');
    const shown = `${whole}\n${other}`.trim();
    target.title = shown;
    restore = () => {
      restore = undefined;
      if (target.title !== shown) return;
      if (own === null) target.removeAttribute('title');
      else target.title = own;
    };
  });
}

function isCut(element: HTMLElement): boolean {
  const { textOverflow, webkitLineClamp } = getComputedStyle(element);
  return (
    (textOverflow === 'ellipsis' && element.scrollWidth > element.clientWidth) ||
    (webkitLineClamp !== 'none' && element.scrollHeight > element.clientHeight)
  );
}
