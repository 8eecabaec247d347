import { setTimeout as delay } from 'node:timers/promises';
import { toWireError } from '../../shared/errors.ts';
import type { Ask, Question } from './question.ts';

/** How long the page has to connect before the user is offered another way. */
const connectTimeoutMs = 20_000;

/** What {@link offerBrowserUnlessConnected} does to the app. */
export interface BrowserOfferDeps {
  readonly ask: Ask;
  /** Makes the backend serve the page to browsers. @returns the address, which contains the access token */
  serve(): Promise<string>;
  openBrowser(url: string): Promise<void>;
  copy(text: string): Promise<void>;
  /** Shows the log in the file manager. @returns its path */
  showLogFile(): string;
  quit(): void;
  log(line: string): void;
}

type Choice = 'open' | 'copy' | 'log' | 'quit' | 'wait';

const introduction =
  'You can use Quorate in your browser instead. Keep this app running meanwhile, because it does the work.';
const copiedText = 'The address is in the clipboard. Do not share it: whoever has it controls your container engine.';
const openedText =
  'Your browser was asked to open Quorate. If no page appears, copy the address. ' +
  'Keep this app running meanwhile, because it does the work.';

const buildQuestion = (detail: string): Question<Choice> => ({
  type: 'warning',
  message: 'The window of Quorate has not connected to its backend.',
  detail,
  buttons: [
    ['open', 'Open in Browser'],
    ['copy', 'Copy Address'],
    ['log', 'Show Log File'],
    ['quit', 'Quit'],
    ['wait', 'Wait'],
  ],
  cancelChoice: 'wait',
  staysInBackground: detail !== introduction,
});

/**
 * Offers the browser and the log if the window's page does not connect in time. The dialog comes back after each
 * choice, since the window may show nothing else.
 * @param signal aborts when the page has connected, or the app quits. That closes the dialog
 */
export async function offerBrowserUnlessConnected(
  deps: BrowserOfferDeps,
  signal: AbortSignal,
  timeoutMs = connectTimeoutMs,
): Promise<void> {
  let isBrowserInUse = false;
  const useBrowser = async (choice: 'open' | 'copy') => {
    try {
      const url = await deps.serve();
      await (choice === 'open' ? deps.openBrowser(url) : deps.copy(url));
      isBrowserInUse = true;
      return choice === 'open' ? openedText : copiedText;
    } catch (error) {
      const problem = `That has failed. ${toWireError(error).message}`;
      deps.log(`The browser was chosen. ${problem}`);
      return problem;
    }
  };
  // A user who works in the browser and has closed the dialog is not asked again.
  while (!isBrowserInUse && (await delay(timeoutMs, true, { signal }).catch(() => false))) {
    deps.log('The page has not connected.');
    for (let detail = introduction; !signal.aborted;) {
      const { choice } = await deps.ask(buildQuestion(detail), signal);
      if (choice === 'wait') break;
      if (choice === 'quit') return deps.quit();
      detail = choice === 'log' ? `The log is ${deps.showLogFile()}. ${introduction}` : await useBrowser(choice);
    }
  }
}
