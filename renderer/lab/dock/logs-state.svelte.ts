import { createContext } from 'svelte';
import type { LogLevel } from '../../../shared/model/logs.ts';
import type { Quote } from '../../../shared/model/quote.ts';

/** What the tab Logs shows. */
export class LogsState {
  /** Null for all. */
  node = $state<string | null>(null);
  file = $state<string | null>(null);
  level = $state<LogLevel>('debug');
  text = $state('');
  /** The error whose line is scrolled to and marked. */
  wanted = $state.raw<Quote | null>(null);

  constructor(private readonly bringUp: () => void) {}

  /** Shows the newest lines of a node. */
  open(node: string): void {
    this.#show(node, null);
  }

  /** Shows an error among the other lines of its log. */
  openAt(quote: Quote): void {
    // A copy, so that the same link scrolls there again.
    this.#show(quote.node, { ...quote });
  }

  #show(node: string, wanted: Quote | null): void {
    this.node = node;
    this.file = wanted?.log?.file ?? null;
    this.level = 'debug';
    this.text = '';
    this.wanted = wanted;
    this.bringUp();
  }
}

export const [getLogs, setLogs] = createContext<LogsState>();
