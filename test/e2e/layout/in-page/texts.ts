import {
  clippers,
  common,
  isLarger,
  isShown,
  nameOf,
  overflowOf,
  slack,
  styleOf,
  visiblePart,
  windowBox,
  type Box,
} from './boxes.ts';
import { perLook } from './per-look.ts';

/** A word, or the part of it that is on one line. */
interface Line {
  readonly element: Element;
  readonly box: Box;
  /** The word, if it is wrapped between two letters, or is a node or an option that is wrapped after its hyphen. */
  readonly torn: string | null;
  readonly around: readonly Element[];
}

/** Longer runs of letters, such as tokens, are no words. */
const unbreakable = /^(node-\d+\W*|--?[a-z]+|[A-Za-z]{2,16}[.,:]?)$/;

/** Nothing is scrolled while texts are checked. */
const outlineOf = perLook((element): Box => {
  const { left, top, right, bottom } = element.getBoundingClientRect();
  return { left, top, right, bottom };
});

/** The texts that leave their box, are cut off without an ellipsis and a tooltip, or are printed over each other. */
export function textFaults(scope: Element): string[] {
  const lines = linesIn(scope);
  const overflows = lines.flatMap((line) => {
    const fault =
      line.torn !== null ? `wraps within ${line.torn}` : (overflowFault(line, 'x') ?? overflowFault(line, 'y'));
    return fault === null ? [] : `${nameOf(line.element)} ${fault}`;
  });
  return [...overflows, ...overlaps(lines)];
}

function linesIn(scope: Element): Line[] {
  const lines: Line[] = [];
  const walker = document.createTreeWalker(scope, NodeFilter.SHOW_TEXT);
  const range = document.createRange();
  while (walker.nextNode() !== null) {
    const { parentElement: element, textContent } = walker.currentNode;
    if (element === null || !textContent?.trim() || !isShown(element)) continue;
    const around = clippers(element);
    // Spaces at the end of a line may hang over its box.
    for (const { 0: word, index } of textContent.matchAll(/\S+/g)) {
      range.setStart(walker.currentNode, index);
      range.setEnd(walker.currentNode, index + word.length);
      const boxes = [...range.getClientRects()];
      const isTorn = unbreakable.test(word) && boxes.some(({ top }) => top !== boxes[0]?.top);
      for (const box of boxes) lines.push({ element, box: inked(box), around, torn: isTorn ? word : null });
    }
  }
  return lines;
}

/** Without the room above and below the letters, which neighbouring lines share. */
function inked({ left, top, right, bottom }: Box): Box {
  const room = (bottom - top) / 5;
  return { left, right, top: top + room, bottom: bottom - room };
}

function overflowFault({ element, box, around }: Line, axis: 'x' | 'y'): string | null {
  const [start, end] = axis === 'x' ? (['left', 'right'] as const) : (['top', 'bottom'] as const);
  let [from, to] = [box[start], box[end]];
  const leaves = (outer: Box) => from < outer[start] - slack || to > outer[end] + slack;
  let left: Element | null = null;
  for (const one of around) {
    const style = styleOf(one);
    const outer = outlineOf(one);
    const overflow = overflowOf(one, axis);
    if (style.display === 'inline' || one instanceof SVGElement) continue;
    if (overflow === 'scrolls') return left === null ? null : `overflows ${nameOf(left)}`;
    if (leaves(outer) && overflow === 'hides') {
      const { textOverflow, webkitLineClamp } = getComputedStyle(one);
      const hasEllipsis = axis === 'x' ? textOverflow === 'ellipsis' : webkitLineClamp !== 'none';
      if (!hasEllipsis) return `is cut off by ${nameOf(one)}`;
      if (!hasTooltip(element)) return 'has an ellipsis, but no tooltip';
      [from, to, left] = [outer[start], outer[end], null];
    } else if (leaves(outer)) left ??= one;
    // What is positioned by itself need not be within its parent.
    if (style.position === 'absolute' && overflow === 'shows') break;
  }
  if (left !== null) return `overflows ${nameOf(left)}`;
  const isOutside = axis === 'x' && (from < -slack || to > windowBox().right + slack);
  return isOutside && element.closest('.svelte-flow') === null ? 'is outside of the window' : null;
}

/** Whether pointing at the text shows all of it. */
function hasTooltip(element: Element): boolean {
  const plain = (text: string) => text.replace(/\s+/g, '');
  element.dispatchEvent(new PointerEvent('pointerover', { bubbles: true }));
  const tooltip = element.closest('[title]')?.getAttribute('title') ?? '';
  element.dispatchEvent(new PointerEvent('pointerout', { bubbles: true }));
  const own = [...element.childNodes].filter((node) => node instanceof Text);
  return own.every(({ data }) => plain(tooltip).includes(plain(data)));
}

/** Text that scrolls under a heading, or lies under a toast, is hidden rather than printed over. */
function overlaps(lines: readonly Line[]): string[] {
  const layerOf = ({ around }: Line) => around.find((one) => ['sticky', 'fixed'].includes(styleOf(one).position));
  const shown = lines
    .map((line) => ({ ...line, box: visiblePart(line.box, line.around, outlineOf) }))
    .filter(({ box }) => isLarger(box, slack));
  return shown.flatMap((one, index) =>
    shown
      .slice(index + 1)
      // A word that ends in an ellipsis has two boxes.
      .filter(({ element, box }) => box.top < one.box.bottom && box.bottom > one.box.top && element !== one.element)
      .filter((other) => isLarger(common(one.box, other.box), slack) && layerOf(one) === layerOf(other))
      .map((other) => `${nameOf(one.element)} and ${nameOf(other.element)} are printed over each other`),
  );
}
