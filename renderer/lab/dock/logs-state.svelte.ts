import { createContext } from 'svelte';
import type { LogLevel } from '../../../shared/model/logs.ts';
import type { Quote } from '../../../shared/model/quote.ts';

/**
 * The state of the dock's Logs tab, with its filters. Other parts of the lab screen use it to open the tab at a node,
 * or at an error that a warning quotes.
 */
export class LogsState {
  /** The node whose lines are shown, or null for all nodes. */
  node = $state<string | null>(null);
  /** The log file whose lines are shown, or null for all files. */
  file = $state<string | null>(null);
  minLevel = $state<LogLevel>('debug');
  searchText = $state('');
  /** The quoted error whose line is scrolled to and highlighted, or null. */
  targetQuote = $state.raw<Quote | null>(null);

  constructor(private readonly showTab: () => void) {}

  /** Shows the newest lines of a node. */
  open(node: string): void {
    this.#show(node, null);
  }

  /** Shows an error among the other lines of its log. */
  openAtQuote(quote: Quote): void {
    // Copy the quote, so that clicking the same link again counts as a change and scrolls there again.
    this.#show(quote.node, { ...quote });
  }

  #show(node: string, quote: Quote | null): void {
    this.node = node;
    this.file = quote?.log?.file ?? null;
    this.minLevel = 'debug';
    this.searchText = '';
    this.targetQuote = quote;
    this.showTab();
  }
}

/** The Svelte context with the state of the Logs tab. lab.svelte sets it. */
export const [getLogs, setLogs] = createContext<LogsState>();
