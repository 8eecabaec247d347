import { appendFile } from 'node:fs/promises';
import { expect, test, type Page } from '@playwright/test';

/** What the incident card has shown, from `at` until the next state. All texts are empty while there is no card. */
export interface CardState {
  readonly at: number;
  readonly title: string;
  /** The line below the title. */
  readonly status: string;
  /** The highest number of a fault, or 0 while the card is folded. */
  readonly faultCount: number;
  /** The labels of the repairs, including the folded ones. */
  readonly repairs: readonly string[];
  readonly text: string;
  /** Whether any part of the screen treats the lab as incomplete. */
  readonly isIncomplete: boolean;
  /** The duration of the last outage according to the strip, or empty if it shows none. */
  readonly lastOutage: string;
}

type Recording = typeof globalThis & { cardStates: CardState[]; cardObserver?: MutationObserver };

/** Records every state of the incident card from now on, in the page itself, so that none is missed. */
export async function recordCard(page: Page): Promise<void> {
  await page.evaluate(() => {
    const recording = globalThis as Recording;
    const states: CardState[] = (recording.cardStates = []);
    const read = (element?: Element | null) => element?.textContent.replace(/\s+/g, ' ').trim() ?? '';
    const note = () => {
      const card = document.querySelector('[data-region="incident"]');
      const all = (selector: string) => [...(card?.querySelectorAll(selector) ?? [])].map(read);
      const state = {
        title: read(card?.querySelector('h2')),
        status: read(card?.querySelector('.status')),
        faultCount: Math.max(0, ...all('ol .icon').map((text) => Number(/\d+/.exec(text)?.[0] ?? 0))),
        repairs: all('[aria-label="Repairs"] button, .way button'),
        text: all('h2, .status, ol > li, [aria-label="Now"], .warnings, [aria-label="Repairs"]').join(' | '),
        isIncomplete: /Finish lab|lab is incomplete/.test(read(document.querySelector('.lab'))),
        lastOutage: /Last outage ([\d.]+ s)/.exec(read(document.querySelector('[data-region="strip"]')))?.[1] ?? '',
      };
      const last = states.at(-1);
      if (JSON.stringify({ at: last?.at, ...state }) !== JSON.stringify(last))
        states.push({ at: Date.now(), ...state });
    };
    recording.cardObserver?.disconnect();
    recording.cardObserver = new MutationObserver(note);
    recording.cardObserver.observe(document.body, { subtree: true, childList: true, characterData: true });
  });
}

/** What a user did in a story. */
interface Plot {
  /** When the fault was injected. Only set if the lab is real, and so has this machine's clock. */
  readonly brokenAt?: number;
  /** When the repair was begun. */
  readonly repairedAt: number;
  /** The repairs that the card may recommend. */
  readonly repairs: RegExp;
  /** How many faults the user has injected. */
  readonly faultCount?: number;
  /** Whether the repair really leads to a split brain for a while, which the card must not hide. */
  readonly causesSplit?: boolean;
  /** Whether the product itself can report an effect of the fault once more, after it was healthy. */
  readonly canRelapse?: boolean;
}

/** Whether a row of the timeline has a time of day from more than three seconds before this moment. */
function hasRowBefore({ text }: CardState, moment: number): boolean {
  const dayMs = 86_400_000;
  return [...text.matchAll(/\| (\d\d):(\d\d):(\d\d) /g)].some(([, hour, minute, second]) => {
    const ageMs = (moment - new Date(moment).setHours(Number(hour), Number(minute), Number(second)) + dayMs) % dayMs;
    return ageMs > 3000 && ageMs < dayMs / 2;
  });
}

/**
 * Checks that the recorded states tell one true story: the card never vanishes, tells nothing of an earlier incident,
 * raises no alarm and offers no repair after the repair, and ends as recovered, with the same outage as the strip. The
 * states are logged in the test's output folder.
 */
export async function expectOneStory(page: Page, plot: Plot): Promise<void> {
  const { brokenAt, repairedAt, repairs, causesSplit = false, canRelapse = false } = plot;
  const faultCount = (plot.faultCount ?? 1) + Number(causesSplit);
  const recorded = await page.evaluate(() => (globalThis as Recording).cardStates);
  const lines = recorded.map(({ at, text, lastOutage }) => `${new Date(at).toISOString()} ${text} [${lastOutage}]`);
  await appendFile(test.info().outputPath('card.log'), `${lines.join('\n')}\n\n`);
  const isRecovered = ({ status }: CardState) => status.startsWith('Recovered');
  const isRepaired = ({ status }: CardState) => status.startsWith('Recover');
  const from = (isFirst: (state: CardState) => boolean, states = recorded) =>
    states.some(isFirst) ? states.slice(states.findIndex(isFirst)) : [];
  const story = from((state) => state.title !== '' && !isRecovered(state));
  const repaired = from(isRepaired, story);
  const list = (states: readonly CardState[], isFalse: (state: CardState) => boolean) =>
    states
      .filter((state) => isFalse(state) && !(causesSplit && / is split\b/.test(`${state.title} ${state.status}`)))
      .slice(0, 3)
      .map((state) => lines[recorded.indexOf(state)]);
  const falseStates = {
    vanished: list(story, ({ title }) => title === ''),
    earlierIncident: list(story, (state) => brokenAt !== undefined && hasRowBefore(state, brokenAt)),
    recoveringTooEarly: list(repaired, ({ at }) => at < repairedAt),
    alarmAfterRepair: list(repaired, (state) => !isRepaired(state) || state.repairs.length > 0),
    relapse: list(from(isRecovered, story), (state) => !canRelapse && !isRecovered(state)),
    furtherFault: list(
      story,
      (state) =>
        state.faultCount > faultCount || (/faults at once|more faults? followed/.test(state.text) && faultCount === 1),
    ),
    otherRepair: list(story, (state) => state.repairs.length > 0 && !repairs.test(state.repairs[0] ?? '')),
    incomplete: list(story, ({ isIncomplete }) => isIncomplete),
  };
  expect.soft(Object.entries(falseStates).filter(([, states]) => states.length > 0)).toEqual([]);
  expect.soft(story.at(-1)?.status).toMatch(/^Recovered/);
  const [, duration] = /^Writes stopped for ([\d.]+ s)/.exec(story.at(-1)?.title ?? '') ?? [];
  // The strip can move on to a later outage, such as a stall of the whole machine, which is no part of this incident.
  if (duration !== undefined)
    expect.soft(story.filter(isRecovered).map(({ lastOutage }) => lastOutage)).toContain(duration);
}
