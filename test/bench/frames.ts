import type { Page } from '@playwright/test';

/** NaN for no spans. */
export const mean = (spans: readonly number[]) => spans.reduce((sum, span) => sum + span, 0) / spans.length;

/** Milliseconds between frames during two seconds. The element gets a wheel event in each frame, which zooms to twice the size and back at changing positions. */
export function frames(page: Page, selector: string): Promise<readonly number[]> {
  return page.evaluate(
    (target) =>
      new Promise<number[]>((resolve) => {
        const element = document.querySelector(target);
        const spans: number[] = [];
        let begun = 0;
        let last = 0;
        const frame = (at: number): void => {
          if (last === 0) begun = at;
          else spans.push(at - last);
          last = at;
          if (at - begun >= 2000) return resolve(spans);
          const turn = (at - begun) / 1000;
          element?.dispatchEvent(
            new WheelEvent('wheel', {
              deltaY: Math.cos(turn * 2 * Math.PI) * -20,
              clientX: 500 + 200 * Math.sin(turn * Math.PI),
              clientY: 350,
              bubbles: true,
              cancelable: true,
            }),
          );
          requestAnimationFrame(frame);
        };
        requestAnimationFrame(frame);
      }),
    selector,
  );
}
