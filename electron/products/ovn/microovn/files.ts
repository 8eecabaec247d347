import type { NodeFiles } from '../../../core/recipes/node-files.ts';
import { microovnCommonFolder } from './commands.ts';

const environmentFile = `${microovnCommonFolder}/data/env/ovn.env`;

/**
 * The files of a MicroOVN node, which has its configuration, certificates and data in the snap's folder. The daemon
 * writes the addresses of the servers into `ovn.env` whenever the members change.
 */
export const microovnFiles: NodeFiles = {
  configuration: [`${microovnCommonFolder}/data/env`, `${microovnCommonFolder}/data/pki`],
  data: [`${microovnCommonFolder}/data`, `${microovnCommonFolder}/state`],
  rewritten: [{ path: environmentFile }],
};
