import { join } from 'node:path';
import { thisHost } from '../../lib/host.ts';
import { stateFolder } from '../../lib/user-folders.ts';
import { EngineTargets } from './engine-targets.ts';
import { LabStore } from './lab-store.ts';

/** The engines of this machine, and those on which this user had labs. None is asked before `look`. */
export const userTargets = (): EngineTargets =>
  new EngineTargets({ kept: new LabStore(join(stateFolder(thisHost()), 'engines')) });
