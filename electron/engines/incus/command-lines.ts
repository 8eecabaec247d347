import { deriveMacAddress } from '../../../shared/network/mac-address.ts';
import { formatShellLine } from '../../../shared/text/shell-line.ts';
import { stopGraceSeconds } from '../engine.ts';
import type { NodeSpec } from '../specs.ts';
import type { EngineCommandLines } from '../traits.ts';
import { getSavedVolumeName } from '../snapshot-names.ts';
import { getImageAlias } from './images.ts';
import { machineOverheadMiB } from './machines.ts';
import { getSavedInstanceName } from './saved-instance.ts';

const formatIncusCommand = (...args: readonly string[]): string => formatShellLine(['incus', ...args]);

/** A shell expression that expands to the project's storage pool. */
const poolExpression = '"$(incus profile device get default root pool)"';

/**
 * Formats the command that gives an instance an interface in a lab network. The network's profile stores which bridge
 * it uses.
 */
const formatAttachCommand = (instance: string, network: string, mac: string): string =>
  `incus config device add ${instance} ${network} nic network="$(incus profile get ${network} user.quorate.bridge)" hwaddr=${mac}`;

/**
 * Formats the `incus` shell commands that are equivalent to Quorate's API calls, for showing to users. Quorate records
 * each node and network as an Incus profile (see `records.ts`), which is why these commands create and delete profiles.
 */
export const incusCommandLines: EngineCommandLines = {
  nodeActionTemplates: {
    start: ['incus start {node}'],
    stop: [`incus stop --timeout ${stopGraceSeconds} {node}`],
    restart: [`incus restart --timeout ${stopGraceSeconds} {node}`],
    kill: ['incus stop --force {node}'],
    pause: ['incus pause {node}'],
    resume: ['incus resume {node}'],
    cut: ['incus config device remove {node} {network}'],
    reconnect: [formatAttachCommand('{node}', '{network}', '{mac}'), 'incus exec {node} -- init address'],
  },
  findImage: (tag, vm) => formatIncusCommand('image', 'info', getImageAlias(tag, vm)),
  createNetwork: ({ name }) => formatIncusCommand('profile', 'create', name),
  createNode: formatCreateNodeCommands,
  copyFile: (from, to, path) =>
    `${formatIncusCommand('file', 'pull', from + path, '-')} | ${formatIncusCommand('file', 'push', '-', to + path)}`,
  removeNode: (node) => formatIncusCommand('delete', '--force', node),
  removeNetwork: (network) => formatIncusCommand('profile', 'delete', network),
  removeVolume: (volume) => `incus storage volume delete ${poolExpression} ${volume}`,
  copyVolume: (from, to) => `incus storage volume copy --volume-only ${poolExpression}/${from} ${poolExpression}/${to}`,
  saveDisk: ({ name }, snapshot) =>
    formatIncusCommand('copy', '--instance-only', name, getSavedInstanceName(getSavedVolumeName(name, snapshot))),
  changeSnapshotRecord: (change, name) =>
    formatIncusCommand('profile', change === 'create' ? 'create' : 'delete', name),
};

function formatCreateNodeCommands({
  name,
  image,
  memoryMiB,
  pids,
  networks,
  volumes = [],
  vm,
}: NodeSpec): readonly string[] {
  const options = vm
    ? [
        '--vm',
        '--config',
        `limits.memory=${memoryMiB + machineOverheadMiB}MiB`,
        '--config',
        'security.csm=true',
        '--config',
        'security.secureboot=false',
      ]
    : ['--config', `limits.memory=${memoryMiB}MiB`, '--config', `limits.processes=${pids}`];
  return [
    formatIncusCommand('profile', 'create', name),
    formatIncusCommand('create', getImageAlias(image, vm), name, '--profile', 'default', '--profile', name, ...options),
    ...(vm ? [`incus config device add ${name} agent disk source=agent:config`] : []),
    ...networks.map((network) => formatAttachCommand(name, network.name, deriveMacAddress(network.address))),
    ...volumes.map(
      (volume) => `incus storage volume create ${poolExpression} ${volume.name}${vm ? ' --type block' : ''}`,
    ),
  ];
}
