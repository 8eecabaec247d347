import { expect, it } from 'vitest';
import { offerBrowserUnlessConnected, type BrowserOfferDeps } from './browser-offer.ts';

/** Runs the offer with a user who makes these choices, and returns all that has happened. */
async function offer(choices: readonly string[], overrides: Partial<BrowserOfferDeps> = {}): Promise<string[]> {
  const events: string[] = [];
  const connection = new AbortController();
  const remainingChoices = [...choices];
  const deps: BrowserOfferDeps = {
    ask: async ({ buttons, cancelChoice, detail }) => {
      events.push(
        `ask: ${detail
          .split('. ')
          .slice(0, detail.startsWith('That') ? 2 : 1)
          .join('. ')}`,
      );
      const wanted = remainingChoices.shift();
      if (wanted === undefined) connection.abort();
      return { choice: buttons.find(([choice]) => choice === wanted)?.[0] ?? cancelChoice, isChecked: false };
    },
    serve: async () => 'URL',
    openBrowser: async (url) => void events.push(`open ${url}`),
    copy: async (text) => void events.push(`copy ${text}`),
    showLogFile: () => (events.push('log file'), 'PATH'),
    quit: () => events.push('quit'),
    log: () => undefined,
    ...overrides,
  };
  await offerBrowserUnlessConnected(deps, connection.signal, /* timeoutMs */ 0);
  return events;
}
const firstQuestion = 'ask: You can use Quorate in your browser instead';

it('asks nothing if the page connects in time', async () => {
  const connection = new AbortController();
  const deps = { ask: () => expect.unreachable(), log: () => expect.unreachable() } as unknown as BrowserOfferDeps;
  const offering = offerBrowserUnlessConnected(deps, connection.signal);
  connection.abort();
  await expect(offering).resolves.toBeUndefined();
});

it('asks again after the log and after waiting, until the page connects', async () => {
  expect(await offer(['log', 'wait'])).toEqual([firstQuestion, 'log file', 'ask: The log is PATH', firstQuestion]);
});

it('leaves a user alone who works in the browser', async () => {
  expect(await offer(['open', 'copy', 'wait', 'quit'])).toEqual([
    firstQuestion,
    'open URL',
    'ask: Your browser was asked to open Quorate',
    'copy URL',
    'ask: The address is in the clipboard',
  ]);
});

it('does not raise the window over the browser that it has opened', async () => {
  const raisesWindow: boolean[] = [];
  const ask: BrowserOfferDeps['ask'] = async ({ buttons, cancelChoice, staysInBackground }) => {
    const isFirst = raisesWindow.push(staysInBackground !== true) === 1;
    return { choice: (isFirst ? buttons[0]?.[0] : undefined) ?? cancelChoice, isChecked: false };
  };
  await offer([], { ask });
  expect(raisesWindow).toEqual([true, false]);
});

it('says why the browser cannot be used', async () => {
  const serve = () => Promise.reject(new Error('The backend has stopped.'));
  expect(await offer(['open', 'quit'], { serve })).toEqual([
    firstQuestion,
    'ask: That has failed. The backend has stopped.',
    'quit',
  ]);
});
