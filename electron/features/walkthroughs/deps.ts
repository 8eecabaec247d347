import type { LabRequest } from '../../../shared/model/request.ts';
import type { Engine } from '../../engines/engine.ts';
import type { SessionDeps } from './session/session.ts';
import type { WalkthroughFileStore } from './storage/file-store.ts';
import type { ProgressStore } from './storage/progress-store.ts';
import type { WalkthroughFiles } from './storage/walkthrough-files.ts';
import type { Recipe } from '../../core/recipes/recipe.ts';
import type { Catalogue } from '../../core/recipes/catalogue.ts';

/** The dependencies of the walkthrough service, `Walkthroughs`. */
export interface WalkthroughsDeps extends Omit<SessionDeps, 'saveProgress'> {
  readonly engine: Pick<Engine, 'exec' | 'list' | 'copyTailFrom'>;
  readonly fileReader: WalkthroughFiles;
  /** The store for walkthrough files that the user has uploaded or recorded. */
  readonly fileStore: WalkthroughFileStore;
  readonly progress: ProgressStore;
  readonly recipes: Catalogue<Pick<Recipe, 'info' | 'version'>>;
  /** Returns the request with which a lab was deployed, or null if there is no such lab. */
  readonly findLabRequest: (lab: string) => Promise<LabRequest | null>;
}
