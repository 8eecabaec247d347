import { join } from 'node:path';
import { thisHost } from '../../lib/host.ts';
import { getStateFolder } from '../../lib/user-folders.ts';
import { EngineTargets } from './engine-targets.ts';
import { LabStore } from './lab-store.ts';

/**
 * Creates the set of engines for this user: the local ones, and those on which the user had labs before. None is
 * queried until `checkAll` is called.
 */
export const createUserEngineTargets = (): EngineTargets =>
  new EngineTargets({ labStore: new LabStore(join(getStateFolder(thisHost()), 'engines')) });
