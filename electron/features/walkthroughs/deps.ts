import type { LabRequest } from '../../../shared/model/request.ts';
import type { Engine } from '../../engines/engine.ts';
import type { SessionDeps } from './session/session.ts';
import type { FileStore } from './storage/file-store.ts';
import type { ProgressStore } from './storage/progress-store.ts';
import type { WalkthroughFiles } from './storage/walkthrough-files.ts';
import type { Recipe } from '../../core/recipes/recipe.ts';
import type { Catalogue } from '../../core/recipes/catalogue.ts';

export interface WalkthroughsDeps extends Omit<SessionDeps, 'keep'> {
  readonly engine: Pick<Engine, 'exec' | 'list' | 'copyEndFrom'>;
  readonly files: WalkthroughFiles;
  /** Files that are kept for the user. */
  readonly kept: FileStore;
  readonly progress: ProgressStore;
  readonly recipes: Catalogue<Pick<Recipe, 'info' | 'version'>>;
  /** What a lab was deployed with; null if there is no such lab. */
  readonly requestOf: (lab: string) => Promise<LabRequest | null>;
}
