/** A rectangle on the desktop, in device-independent pixels. */
export interface Bounds {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

/** The bounds of a new window, with its minimum size. */
export interface WindowBounds extends Bounds {
  readonly minWidth: number;
  readonly minHeight: number;
}

const preferredSize = { width: 1440, height: 900 };
/** The page needs 1024 x 560. The frame, title bar and menu bar of Windows, which are the largest, add the rest. */
const minimumSize = { width: 1040, height: 625 };

/**
 * Chooses the bounds and the minimum size of the window, so that all of it is inside the work area of one display.
 * @param remembered the bounds when the window was last open. If their display is gone, only their size is used
 * @param workAreas the displays without their task bars, the primary one first
 */
export function chooseWindowBounds(remembered: Bounds | null, workAreas: readonly [Bounds, ...Bounds[]]): WindowBounds {
  const overlapOf = (area: Bounds) => (remembered === null ? 0 : measureOverlap(remembered, area));
  const area = workAreas.reduce((best, other) => (overlapOf(other) > overlapOf(best) ? other : best));
  const minWidth = Math.min(minimumSize.width, area.width);
  const minHeight = Math.min(minimumSize.height, area.height);
  const width = clamp((remembered ?? preferredSize).width, minWidth, area.width);
  const height = clamp((remembered ?? preferredSize).height, minHeight, area.height);
  const centred = { x: area.x + (area.width - width) / 2, y: area.y + (area.height - height) / 2 };
  const position = remembered !== null && overlapOf(area) > 0 ? remembered : centred;
  const x = Math.round(clamp(position.x, area.x, area.x + area.width - width));
  const y = Math.round(clamp(position.y, area.y, area.y + area.height - height));
  return { x, y, width, height, minWidth, minHeight };
}

const clamp = (value: number, min: number, max: number) => Math.min(Math.max(value, min), max);

function measureOverlap(a: Bounds, b: Bounds): number {
  const width = Math.min(a.x + a.width, b.x + b.width) - Math.max(a.x, b.x);
  const height = Math.min(a.y + a.height, b.y + b.height) - Math.max(a.y, b.y);
  return Math.max(0, width) * Math.max(0, height);
}
