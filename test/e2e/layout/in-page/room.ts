import { isShown, nameOf, overflowOf } from './boxes.ts';

/** Enough for a command, a short table of nodes, and the next prompt. */
const minTerminalRows = 8;
/** Enough for a row of nodes between the canvas's buttons, in pixels. */
const minCanvasSize = { width: 320, height: 180 };
/** Three lines of text, in pixels. Longer content cannot be read through a smaller opening. */
const minScrollingHeight = 60;

/** The terminals, canvases and scrolling areas that are not clipped, but too small to work in. */
export function roomFaults(scope: Element): string[] {
  return [...terminalFaults(scope), ...canvasFaults(scope), ...scrollingFaults(scope)];
}

function terminalFaults(scope: Element): string[] {
  // Typing in all terminals shows a grid of small ones on purpose, and a terminal with a notice takes no input.
  return [...scope.querySelectorAll('.pane:is(.left, .right):not(:has(.notice)) .xterm-rows')]
    .filter((rows) => rows.checkVisibility({ visibilityProperty: true }) && rows.childElementCount < minTerminalRows)
    .map((rows) => `a terminal has only ${rows.childElementCount} rows`);
}

function canvasFaults(scope: Element): string[] {
  return [...scope.querySelectorAll('.canvas > [data-region="canvas"]')]
    .filter((canvas) => canvas.checkVisibility())
    .filter(({ clientWidth, clientHeight }) => clientWidth < minCanvasSize.width || clientHeight < minCanvasSize.height)
    .map(({ clientWidth, clientHeight }) => `the canvas has only ${clientWidth} x ${clientHeight} pixels`);
}

function scrollingFaults(scope: Element): string[] {
  return [...scope.querySelectorAll('*')]
    .filter(({ clientHeight, scrollHeight }) => clientHeight < minScrollingHeight && scrollHeight > 2 * clientHeight)
    .filter((one) => overflowOf(one, 'y') === 'scrolls' && isShown(one))
    .map((one) => `${nameOf(one)} scrolls in only ${one.clientHeight} pixels`);
}
