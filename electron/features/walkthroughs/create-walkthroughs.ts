import { join } from 'node:path';
import { LabError } from '../../../shared/errors.ts';
import type { Client } from '../../../shared/rpc/client.ts';
import { stateFolder } from '../../lib/user-folders.ts';
import type { LabListing } from '../../engines/engine.ts';
import type { NodeAccess } from '../../engines/node-access.ts';
import { thisHost } from '../../lib/host.ts';
import { labelledRequest } from '../../core/labs/lab-view.ts';
import type { Labs } from '../../core/labs/labs.ts';
import type { LabShells } from '../terminals/lab-shells.ts';
import { FileStore } from './storage/file-store.ts';
import { ProgressStore } from './storage/progress-store.ts';
import { WalkthroughFiles } from './storage/walkthrough-files.ts';
import { Walkthroughs } from './walkthroughs.ts';
import type { Catalogue } from '../../core/recipes/catalogue.ts';

/** The walkthroughs of a workbench. Their progress is stored beside the history of drills. */
export function createWalkthroughs(parts: {
  readonly client: Pick<Client, 'call' | 'subscribe'>;
  readonly engine: LabListing & NodeAccess;
  readonly labs: Labs;
  readonly recipes: Catalogue;
  readonly terminals: LabShells;
}): Walkthroughs {
  const { labs, recipes } = parts;
  const requestOf = async (lab: string) => {
    try {
      return labelledRequest(lab, await labs.find(lab));
    } catch (error) {
      if (error instanceof LabError && error.code === 'input/unknown') return null;
      throw error;
    }
  };
  const folder = stateFolder(thisHost());
  const progress = new ProgressStore(join(folder, 'walkthroughs.json'));
  const kept = new FileStore(join(folder, 'walkthroughs'));
  return new Walkthroughs({ ...parts, files: new WalkthroughFiles(recipes), kept, progress, requestOf });
}
