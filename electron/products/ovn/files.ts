import type { NodeFiles } from '../../core/recipes/node-files.ts';

/** The files of an OVN node beyond `/etc` and its OVN databases: the folder of Open vSwitch's own database. */
export const ovnFiles: NodeFiles = { data: ['/var/lib/openvswitch'] };
