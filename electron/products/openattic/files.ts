import type { NodeFiles } from '../../core/recipes/node-files.ts';
import { postgresFiles } from '../postgres/files.ts';

/** The files of an openATTIC host. LVM keeps copies of its metadata in `/etc`, and renews them with each volume. */
export const openatticFiles: NodeFiles = {
  ...postgresFiles,
  ignored: ['/etc/lvm/archive', '/etc/lvm/backup', '/etc/lvm/cache'],
};
