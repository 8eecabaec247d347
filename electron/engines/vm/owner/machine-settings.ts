import { formatShellLine } from '../../../../shared/text/shell-line.ts';
import type { StoredNode } from './stored-node.ts';

export interface MachineSettingsOptions {
  /** The public key that the machine's SSH agent accepts. */
  readonly sshPublicKey: string;
  /** Whether to run the node's main program. Without it, the machine only gives access to the node's files. */
  readonly runsMainProgram: boolean;
}

/** Formats a node's settings as shell assignments, which `resources/vm/init` reads when the virtual machine boots. */
export function formatMachineSettings(
  node: StoredNode,
  { sshPublicKey, runsMainProgram }: MachineSettingsOptions,
): string {
  const exportLines = node.environment.map((assignment) => {
    const equalsIndex = assignment.indexOf('=');
    return `export ${assignment.slice(0, equalsIndex)}=${formatShellLine([assignment.slice(equalsIndex + 1)])}`;
  });
  // Lines of /etc/hosts, each `ADDRESS NAME`. The node's extra hosts are stored as `NAME:ADDRESS`.
  const ownHostLines = node.interfaces.slice(0, 1).map(({ cidr }) => `${cidr.replace(/\/.*/, '')} ${node.hostname}`);
  const extraHostLines = (node.hosts ?? []).map((host) => host.replace(/^(.*?):(.*)$/, '$2 $1'));
  const values = {
    hostname: node.hostname,
    addresses: node.interfaces.map(({ cidr }) => cidr).join(' '),
    hosts: [...ownHostLines, ...extraHostLines].join('\n'),
    environment: [...exportLines, `directory=${formatShellLine([node.directory])}`].join('\n'),
    volumes: node.volumes.map(({ path }, index) => `${getVolumeSerial(index)} ${path}`).join('\n'),
    command: runsMainProgram ? formatShellLine(node.command) : '',
    key: sshPublicKey,
  };
  return Object.entries(values)
    .map(([name, value]) => `${name}=${formatShellLine([value])}\n`)
    .join('');
}

/** Returns the serial number by which a machine recognises the disk of a volume. */
export const getVolumeSerial = (index: number) => `volume${index}`;
