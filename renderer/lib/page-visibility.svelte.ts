import { on } from 'svelte/events';
import { createSubscriber } from 'svelte/reactivity';

const subscribe = createSubscriber((update) => on(document, 'visibilitychange', update));

/** Whether the page is out of sight, e.g. in a background tab or a minimised window. It is reactive. */
export function isPageHidden(): boolean {
  subscribe();
  return document.hidden;
}
