import { createContext } from 'svelte';
import type { WalkthroughState } from './walkthrough-state.svelte.ts';

/**
 * The Svelte context with the walkthrough's state. pane.svelte sets it, and the components inside the pane call
 * `getWalkthrough()`.
 */
export const [getWalkthrough, setWalkthrough] = createContext<WalkthroughState>();
