import type { Page } from '@playwright/test';

/** Returns the arithmetic mean, or NaN for an empty list. */
export const mean = (spans: readonly number[]) => spans.reduce((sum, span) => sum + span, 0) / spans.length;

/**
 * Milliseconds between frames during two seconds, in each of which the element gets an event.
 * @param gesture `zoom` turns the wheel to twice the size and back, at changing positions. `pan` drags in a circle with
 *   a diameter of 600 pixels
 */
export function frames(page: Page, selector: string, gesture: 'zoom' | 'pan' = 'zoom'): Promise<readonly number[]> {
  return page.evaluate(
    ([target, isPan]) =>
      new Promise<number[]>((resolve) => {
        const element = document.querySelector(target);
        const common = { bubbles: true, cancelable: true, view: window };
        const drag = (type: string, angle: number) => {
          const at = { clientX: 500 + 300 * Math.sin(angle), clientY: 400 + 300 * Math.cos(angle) };
          if (isPan) element?.dispatchEvent(new MouseEvent(type, { ...common, ...at, buttons: 1 }));
        };
        const turn = (angle: number) => {
          const at = { clientX: 500 + 200 * Math.sin(angle), clientY: 350 };
          element?.dispatchEvent(new WheelEvent('wheel', { ...common, ...at, deltaY: Math.cos(2 * angle) * -20 }));
        };
        const spans: number[] = [];
        let begun = 0;
        let last = 0;
        const frame = (at: number): void => {
          if (last === 0) begun = at;
          else spans.push(at - last);
          last = at;
          const angle = ((at - begun) / 1000) * Math.PI;
          if (at - begun >= 2000) {
            drag('mousemove', 0);
            drag('mouseup', 0);
            return resolve(spans);
          }
          if (isPan) drag('mousemove', angle);
          else turn(angle);
          requestAnimationFrame(frame);
        };
        drag('mousedown', 0);
        requestAnimationFrame(frame);
      }),
    [selector, gesture === 'pan'] as const,
  );
}
