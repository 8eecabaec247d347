import {
  clippers,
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

const roles = ['button', 'menuitem', 'menuitemcheckbox', 'menuitemradio', 'option', 'tab', 'switch', 'checkbox'];
const controls = `a[href], button, input, select, textarea, summary, ${roles.map((role) => `[role="${role}"]`).join(', ')}`;

/** The controls that are out of reach, cut off or covered, after scrolling to each as a user can. */
export function controlFaults(scope: Element): string[] {
  return [...scope.querySelectorAll(controls)].filter(isShown).flatMap((control) => {
    const around = clippers(control).slice(1);
    const scrollers = [...around.filter(scrolls), document.documentElement];
    const before = scrollers.map((one) => [one.scrollLeft, one.scrollTop] as const);
    scrollTo(control, around);
    const fault = faultOf(control, around);
    scrollers.forEach((one, index) => one.scrollTo(...(before[index] ?? [0, 0])));
    return fault === null ? [] : `${nameOf(control)} ${fault}`;
  });
}

const scrolls = (one: Element) => overflowOf(one, 'x') === 'scrolls' || overflowOf(one, 'y') === 'scrolls';

/** `scrollIntoView` would also move elements that hide their overflow, which a user cannot. */
function scrollTo(control: Element, around: readonly Element[]): void {
  const distance = (view: Box) => {
    const [own, centre] = [centreOf(boxOf(control)), centreOf(view)];
    return { x: own.x - centre.x, y: own.y - centre.y };
  };
  for (const one of around.filter(scrolls)) {
    if (styleOf(one).isCanvas) return;
    const { x, y } = distance(one.getBoundingClientRect());
    one.scrollBy(overflowOf(one, 'x') === 'scrolls' ? x : 0, overflowOf(one, 'y') === 'scrolls' ? y : 0);
  }
  scrollBy(0, distance(windowBox()).y);
}

function faultOf(control: Element, around: readonly Element[]): string | null {
  const box = boxOf(control);
  const part = visiblePart(box, around, (one) => one.getBoundingClientRect());
  const fits = (start: 'left' | 'top', end: 'right' | 'bottom', axis: 'x' | 'y') => {
    const size = (of: Box) => of[end] - of[start];
    const views = around.filter((one) => overflowOf(one, axis) === 'scrolls').map((one) => one.getBoundingClientRect());
    return size(part) + slack >= Math.min(size(box), ...views.map(size));
  };
  const isWhole = fits('left', 'right', 'x') && fits('top', 'bottom', 'y');
  if (!isWhole && control.closest('.svelte-flow__viewport') !== null) return null;
  if (!isLarger(part, 1)) return 'is out of sight, and cannot be scrolled to';
  if (!isWhole && !around.some((one) => getComputedStyle(one).textOverflow === 'ellipsis')) return 'is cut off';
  const { x, y } = centreOf(part);
  const top = document.elementFromPoint(x, y);
  if (top === null) return 'is outside of the window';
  const takesNoClicks = getComputedStyle(control).pointerEvents === 'none';
  const isOwn =
    control.contains(top) || top.closest('label')?.control === control || (takesNoClicks && top.contains(control));
  return isOwn ? null : `is covered by ${nameOf(top)}`;
}

/** Of a link that wraps, its first line. */
const boxOf = (control: Element): Box => control.getClientRects()[0] ?? control.getBoundingClientRect();
const centreOf = ({ left, top, right, bottom }: Box) => ({ x: (left + right) / 2, y: (top + bottom) / 2 });
