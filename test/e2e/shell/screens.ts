import { homeScreens } from './home-screens.ts';
import { proofScreens } from './proof-screens.ts';
import { runScreens } from './run-screens.ts';
import type { Screen } from './screen.ts';
import { snapshotScreens } from './snapshot-screens.ts';

/** All states of the page outside of the lab's own screen. */
export const screens: readonly Screen[] = [...homeScreens, ...snapshotScreens, ...runScreens, ...proofScreens];
