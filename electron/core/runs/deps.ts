import type { Engine } from '../../engines/engine.ts';
import type { Images } from '../../engines/images/images.ts';
import type { recordBaselines } from '../evidence/changes/record-baseline.ts';
import type { Labs } from '../labs/labs.ts';
import type { NodeWorkStore } from '../labs/node-work-store.ts';
import type { Catalogue } from '../recipes/catalogue.ts';
import type { ConsentSource } from './need-consents.ts';
import type { OpenChanges } from './recovery/open-changes.ts';

/** The backend services needed to plan and execute a run (a sequence of steps that changes a lab). */
export interface RunsDeps {
  /** The engine of the lab that the run changes. */
  readonly engine: Engine;
  readonly labs: Pick<Labs, 'requireResources' | 'inspect' | 'keepObserving' | 'waitFor' | 'setRun' | 'recordEvent'>;
  readonly images: Pick<Images, 'tag' | 'ensure'>;
  readonly recipes: Catalogue;
  /** The privileges beyond a lab that the user has allowed. If it is absent, none are. */
  readonly needConsents?: ConsentSource;
  /**
   * The store of multi-step changes in progress. If it is absent, `quorate finish` cannot detect an interrupted change.
   */
  readonly openChanges?: OpenChanges;
  /** The folder in which a load backs up the data that it replaces. If it is absent, a deploy cannot load `data`. */
  readonly stateFolder?: string;
  /** Records the files of new and upgraded nodes, so that later changes can be shown. If it is absent, none are. */
  readonly recordBaselines?: typeof recordBaselines;
  /** Announces which nodes a run works on. If it is absent, views show the effects of that work as faults. */
  readonly nodeWork?: Pick<NodeWorkStore, 'begin' | 'during'>;
  /** Removes what this computer has stored for a lab that no longer exists. */
  readonly onDestroyed?: (lab: string) => Promise<void>;
  /**
   * Keeps the terminals of a lab open while its nodes are replaced by new ones with the same names.
   * @returns a function that releases the hold
   */
  readonly holdTerminals?: (lab: string) => () => void;
  /** Closes the terminals of one node, or of the whole lab. @returns the number of closed terminals */
  readonly closeTerminals: (lab: string, node?: string) => number;
}
