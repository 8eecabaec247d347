import { isShown } from './boxes.ts';
import { controlFaults } from './controls.ts';
import { beginLook } from './per-look.ts';
import { roomFaults } from './room.ts';
import { textFaults } from './texts.ts';

/**
 * What is wrong with the layout of the page. A menu, a dialog or the skip link is meant to cover the rest, so then only
 * the topmost one counts.
 */
export function layoutFaults(): string[] {
  beginLook();
  const layers = document.querySelectorAll('[role="dialog"], [role="alertdialog"], [role="menu"], .skip:focus');
  const scope = [...layers].findLast(isShown) ?? document.body;
  return [...new Set([...controlFaults(scope), ...textFaults(scope), ...roomFaults(scope)])];
}
