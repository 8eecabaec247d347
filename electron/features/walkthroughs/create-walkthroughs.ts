import { join } from 'node:path';
import { LabError } from '../../../shared/errors.ts';
import type { BackendClient } from '../../../shared/rpc/client.ts';
import { getStateFolder } from '../../lib/user-folders.ts';
import type { LabListing } from '../../engines/engine.ts';
import type { NodeAccess } from '../../engines/node-access.ts';
import { thisHost } from '../../lib/host.ts';
import { readRequestOrGuess } from '../../core/labs/lab-view.ts';
import type { Labs } from '../../core/labs/labs.ts';
import type { LabShells } from '../terminals/lab-shells.ts';
import { WalkthroughFileStore } from './storage/file-store.ts';
import { ProgressStore } from './storage/progress-store.ts';
import { WalkthroughFiles } from './storage/walkthrough-files.ts';
import { Walkthroughs } from './walkthroughs.ts';
import type { Catalogue } from '../../core/recipes/catalogue.ts';

/**
 * Creates the walkthrough service of a workbench. Progress and uploaded walkthrough files are stored in Quorate's state
 * directory, beside the history of drills.
 */
export function createWalkthroughs(dependencies: {
  readonly client: Pick<BackendClient, 'call' | 'subscribe'>;
  readonly engine: LabListing & NodeAccess;
  readonly labs: Labs;
  readonly recipes: Catalogue;
  readonly terminals: LabShells;
}): Walkthroughs {
  const { labs, recipes } = dependencies;
  const findLabRequest = async (labName: string) => {
    try {
      return readRequestOrGuess(labName, await labs.requireResources(labName));
    } catch (error) {
      if (error instanceof LabError && error.code === 'input/unknown') return null;
      throw error;
    }
  };
  const stateFolder = getStateFolder(thisHost());
  const progress = new ProgressStore(join(stateFolder, 'walkthroughs.json'));
  const fileStore = new WalkthroughFileStore(join(stateFolder, 'walkthroughs'));
  return new Walkthroughs({
    ...dependencies,
    fileReader: new WalkthroughFiles(recipes),
    fileStore,
    progress,
    findLabRequest,
  });
}
