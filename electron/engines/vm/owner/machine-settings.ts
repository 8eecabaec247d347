import { shellLine } from '../../../../shared/text/shell-line.ts';
import type { StoredNode } from './stored-node.ts';

export interface SettingsOptions {
  /** Public key that the agent accepts. */
  readonly key: string;
  /** Without its first program, the machine only gives access to the files of the node. */
  readonly withCommand: boolean;
}

/** The description of a node for its machine: assignments that `resources/vm/init` reads. */
export function machineSettings(node: StoredNode, { key, withCommand }: SettingsOptions): string {
  const variables = node.environment.map((one) => {
    const at = one.indexOf('=');
    return `export ${one.slice(0, at)}=${shellLine([one.slice(at + 1)])}`;
  });
  const values = {
    hostname: node.hostname,
    addresses: node.interfaces.map(({ cidr }) => cidr).join(' '),
    hosts: [
      ...node.interfaces.slice(0, 1).map(({ cidr }) => `${cidr.replace(/\/.*/, '')} ${node.hostname}`),
      ...(node.hosts ?? []).map((host) => host.replace(/^(.*?):(.*)$/, '$2 $1')),
    ].join('\n'),
    environment: [...variables, `directory=${shellLine([node.directory])}`].join('\n'),
    volumes: node.volumes.map(({ path }, index) => `${volumeSerial(index)} ${path}`).join('\n'),
    command: withCommand ? shellLine(node.command) : '',
    key,
  };
  return Object.entries(values)
    .map(([name, value]) => `${name}=${shellLine([value])}\n`)
    .join('');
}

/** The serial number by which a machine recognises the disk of a volume. */
export const volumeSerial = (index: number) => `volume${index}`;
