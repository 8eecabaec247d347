import type { ReplicaKind } from '../../shared/model/replica.ts';
import { accessWords } from './words/access.ts';
import { challengeWords } from './words/challenge.ts';
import { dataWords } from './words/data.ts';
import { documentWords } from './words/documents.ts';
import { homeWords } from './words/home.ts';
import { keyWords } from './words/keys.ts';
import { rollLayerWords } from './words/roll-layer.ts';
import { labFileWords } from './words/lab-files.ts';
import { pageWords } from './words/page.ts';
import { recipeWords } from './words/recipes.ts';
import { resizeWords } from './words/resize.ts';
import { runWords } from './words/run.ts';
import { snapshotWords } from './words/snapshots.ts';
import { walkthroughWords } from './words/walkthrough.ts';
import { zoneWords } from './words/zones.ts';

/**
 * All texts of the user interface, except those that the products print. A sentence that contains a value is a
 * function. For another language, add a second object of this type.
 */
export const words = {
  product: 'Quorate',
  /** The button for `quorate heal` in a sentence, which does not say whether links or disks are meant. */
  healLab: 'Heal the lab',

  /** The name of each glyph, the symbol for a replica's role or state. */
  glyph: {
    leader: 'leads',
    voter: 'votes',
    candidate: 'asks for votes',
    joining: 'joining',
    frozen: 'paused',
    unknown: 'unknown',
    gone: 'gone',
    stopped: 'stopped',
    none: 'none',
    standby: 'stand-by',
    spare: 'spare',
    active: 'active',
  } satisfies Record<ReplicaKind, string>,

  common: {
    cancel: 'Cancel',
    close: 'Close',
    copy: 'Copy',
    copied: 'Copied',
    checkAgain: 'Refresh',
    moreAbout: (name: string) => `More about ${name}`,
    countMore: (count: number) => `${count} more`,
    showAll: (count: number) => `Show all ${count}`,
    showFewer: 'Show fewer',
    downloadStarted: (file: string) => `Started the download of ${file}`,
    saved: (file: string) => `Saved ${file}`,
    notSavedFix: 'Nothing was saved or replaced. Try another folder.',
    home: 'Home',
    labIsBusy: 'The lab is being changed',
    openLinkQuestion: 'Open this link?',
    openLinkConfirm: 'Open link',
  },

  ...pageWords,
  ...keyWords,
  ...homeWords,
  ...documentWords,
  ...recipeWords,
  ...resizeWords,
  ...runWords,
  ...snapshotWords,
  ...dataWords,
  ...labFileWords,
  ...rollLayerWords,
  ...accessWords,
  ...walkthroughWords,
  ...challengeWords,
  ...zoneWords,
} as const;
