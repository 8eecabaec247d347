import { appendFile } from 'node:fs/promises';
import { expect, test, type Page } from '@playwright/test';

/** What a lab's page has shown, from `at` until the next state. A text is empty while its part is not shown. */
interface PageState {
  readonly at: number;
  /** With its second line. */
  readonly headline: string;
  readonly isRed: boolean;
  readonly incident: string;
  readonly nodes: string;
  /** The title of the forming card, with its progress. */
  readonly forming: string;
  readonly nextStep: string;
}

/** From when to when the test has really broken the lab. */
export interface Trouble {
  readonly from: number;
  readonly to: number;
}

type Recording = typeof globalThis & { pageStates: PageState[] };

const failurePattern =
  /no quorum|electing|no leader|lost its leader|writes fail|is down|could not|join failed|second cluster|separate clusters|own cluster|Next: (?:Reset|Start|Repair)/i;

/** Records every state of a lab's page from now on, in the page itself, so that none is missed. */
export async function recordPage(page: Page): Promise<void> {
  await page.evaluate(() => {
    const states: PageState[] = ((globalThis as Recording).pageStates = []);
    const readAll = (selector: string, attribute?: string) =>
      [...document.querySelectorAll(selector)]
        .map((one) => (attribute === undefined ? one.textContent : one.getAttribute(attribute)))
        .join(' | ')
        .replace(/\s+/g, ' ')
        .trim();
    const note = () => {
      const state = {
        headline: readAll('[data-verdict] :is(h1, .detail)'),
        isRed: document.querySelector('[data-verdict] .mark.danger') !== null,
        incident: readAll('[data-region="incident"] :is(h2, .status)'),
        nodes: readAll('[data-node]', 'aria-label'),
        forming: readAll('[data-region="forming"] header [role="status"] > *'),
        nextStep: readAll('[data-region="forming"] [aria-current="step"]').slice(0, 40),
      };
      const last = states.at(-1);
      if (JSON.stringify({ at: last?.at, ...state }) !== JSON.stringify(last))
        states.push({ at: Date.now(), ...state });
    };
    const changes = { subtree: true, childList: true, characterData: true, attributeFilter: ['aria-label'] };
    new MutationObserver(note).observe(document.body, changes);
  });
}

const formatState = ({ at, ...state }: PageState): string => `${new Date(at).toISOString()} ${JSON.stringify(state)}`;

/** Writes the recorded states to `page.log` in the test's output folder, and returns them. */
export async function logPage(page: Page): Promise<readonly PageState[]> {
  const states = await page.evaluate(() => (globalThis as Recording).pageStates ?? []);
  await appendFile(test.info().outputPath('page.log'), `${states.map(formatState).join('\n')}\n`);
  return states;
}

/**
 * Checks that the page has claimed a failure during the trouble, and at no other time, and that the progress of the
 * forming card has not fallen at any other time.
 */
export function expectTrueStates(states: readonly PageState[], { from, to }: Trouble): void {
  const isTroubled = ({ at }: PageState) => at >= from && at <= to;
  const claimsFailure = ({ isRed, incident, headline, nodes, forming, nextStep }: PageState) =>
    isRed || incident !== '' || failurePattern.test([headline, nodes, forming, nextStep].join(' | '));
  const countDone = (state?: PageState) => Number(/(\d+) of \d+ steps done/.exec(state?.forming ?? '')?.[1] ?? -1);
  const cardStates = states.filter(({ forming }) => forming !== '');
  const falseStates = {
    failure: states.filter((state) => !isTroubled(state) && claimsFailure(state)).map(formatState),
    backwards: cardStates
      .filter((state, index) => !isTroubled(state) && countDone(state) < countDone(cardStates[index - 1]))
      .map(formatState),
  };
  expect.soft(falseStates).toEqual({ failure: [], backwards: [] });
  expect.soft(states.filter(isTroubled).some(claimsFailure), 'The page has shown the real trouble').toBe(true);
}
