import { perLook } from './per-look.ts';

/** A rectangle in the window, in pixels. */
export interface Box {
  readonly left: number;
  readonly top: number;
  readonly right: number;
  readonly bottom: number;
}

/** Pixels that rounding and the shapes of letters can account for. */
export const slack = 1.5;

export const common = (a: Box, b: Box): Box => ({
  left: Math.max(a.left, b.left),
  top: Math.max(a.top, b.top),
  right: Math.min(a.right, b.right),
  bottom: Math.min(a.bottom, b.bottom),
});

export const isLarger = ({ left, top, right, bottom }: Box, pixels: number): boolean =>
  right - left > pixels && bottom - top > pixels;

const windowOf = perLook((): Box => ({ left: 0, top: 0, right: innerWidth, bottom: innerHeight }));

export const windowBox = (): Box => windowOf(document.documentElement);

/** What the checks need of a computed style, whose properties are slow to read. */
export const styleOf = perLook((element) => {
  const { position, display, overflowX, overflowY } = getComputedStyle(element);
  return { position, display, overflowX, overflowY, isCanvas: element.matches('.svelte-flow') };
});

/** The element, and those around it that can clip it. Nothing clips what has a fixed position. */
export const clippers = perLook((element): readonly Element[] => {
  const found: Element[] = [];
  let escapes = false;
  for (let at: Element | null = element; at !== null && at !== document.body; at = at.parentElement) {
    const { position, display } = styleOf(at);
    if (display === 'contents' || (escapes && position === 'static' && getComputedStyle(at).transform === 'none'))
      continue;
    found.push(at);
    if (position === 'fixed') break;
    escapes = position === 'absolute';
  }
  return found;
});

/**
 * How an element treats what is larger than itself, in one direction. The user pans the canvas instead of scrolling it.
 */
export function overflowOf(element: Element, axis: 'x' | 'y'): 'shows' | 'scrolls' | 'hides' {
  if (styleOf(element).isCanvas) return 'scrolls';
  const value = styleOf(element)[axis === 'x' ? 'overflowX' : 'overflowY'];
  return value === 'visible' ? 'shows' : value === 'auto' || value === 'scroll' ? 'scrolls' : 'hides';
}

/** The part of a box that these elements and the window leave visible. */
export function visiblePart(box: Box, around: readonly Element[], boxOf: (element: Element) => Box): Box {
  return around
    .filter((one) => overflowOf(one, 'x') !== 'shows')
    .reduce((part, one) => common(part, boxOf(one)), common(box, windowBox()));
}

/** False for what only screen readers get, and for the text of terminals, which is not ours to lay out. */
export const isShown = perLook(
  (element): boolean =>
    element.checkVisibility({ opacityProperty: true, visibilityProperty: true }) &&
    element.closest('.unseen, .xterm, [inert]') === null &&
    getComputedStyle(element).clipPath !== 'inset(50%)' &&
    isLarger(element.getBoundingClientRect(), 1),
);

/** E.g. `button.tab "Logs"`. */
export function nameOf(element: Element): string {
  const classes = [...element.classList].filter((name) => !name.startsWith('svelte-')).slice(0, 2);
  const text = (element.getAttribute('aria-label') ?? element.textContent).replace(/\s+/g, ' ').trim();
  return `${[element.localName, ...classes].join('.')} "${text.slice(0, 50)}"`;
}
