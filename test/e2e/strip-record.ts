import type { Page } from '@playwright/test';

/** The text of a database's cell in the quorum strip, and when it appeared, in milliseconds since the epoch. */
export interface StripSample {
  readonly at: number;
  readonly words: string;
}

type Recording = typeof globalThis & { samples: StripSample[]; ticks: number[] };

/** Milliseconds between two ticks of a timer in the page. */
const tick = 20;

/**
 * Records every change of a database's cell. This happens in the page itself, so that the time until the test is
 * notified does not count. Also records the ticks of a timer, which show how long the page had to wait for a processor.
 */
export async function recordCell(page: Page, title: string): Promise<void> {
  const record = { wanted: title, tick };
  await page.evaluate(({ wanted, tick: every }) => {
    const ticks: number[] = ((globalThis as Recording).ticks = []);
    setInterval(() => ticks.push(Date.now()), every);
    const samples: StripSample[] = ((globalThis as Recording).samples = []);
    const strip = document.querySelector('[data-region="strip"]');
    const note = () => {
      const cell = [...(strip?.querySelectorAll('button') ?? [])].find((one) => one.textContent?.includes(wanted));
      const words = cell?.textContent?.replace(/\s+/g, ' ') ?? '';
      if (samples.at(-1)?.words !== words) samples.push({ at: Date.now(), words });
    };
    note();
    if (strip !== null)
      new MutationObserver(note).observe(strip, { subtree: true, childList: true, characterData: true });
  }, record);
}

/** The recorded changes, oldest first. */
export function recorded(page: Page): Promise<readonly StripSample[]> {
  return page.evaluate(() => (globalThis as Recording).samples);
}

/** The longest delay of the page's timer between two times, in milliseconds. */
export async function lateness(page: Page, from: number, to: number): Promise<number> {
  const ticks = await page.evaluate(() => (globalThis as Recording).ticks);
  const late = ticks.flatMap((at, index) => {
    const before = ticks[index - 1] ?? at;
    return at >= from && before <= to ? [at - before - tick] : [];
  });
  return Math.max(0, ...late);
}
