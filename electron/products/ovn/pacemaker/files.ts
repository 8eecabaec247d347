import type { NodeFiles } from '../../../core/recipes/node-files.ts';
import { ovnFiles } from '../files.ts';

const cibPath = '/var/lib/pacemaker/cib/cib.xml';

/**
 * The files of a Pacemaker node. The CIB holds what `pcs` has configured. Pacemaker also counts its versions there, and
 * OVN's resource agent notes the promoted node. On a backup, `ovn-ctl` notes the address of the active server.
 */
export const pacemakerFiles: NodeFiles = {
  ...ovnFiles,
  configuration: [cibPath, '/var/lib/pcsd/known-hosts'],
  data: [...(ovnFiles.data ?? []), '/var/lib/pacemaker/cib'],
  ignored: ['/etc/ovn/ovnnb-active.conf', '/etc/ovn/ovnsb-active.conf'],
  rewritten: [{ path: cibPath, stateLines: /^<cib |name="(?:OVN_REPL_INFO|last-lrm-refresh)"/ }],
};
