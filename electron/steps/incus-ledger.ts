import { shellLine } from '../../shared/text/shell-line.ts';
import { assertNever } from '../../shared/errors.ts';
import { attachLine, poolWord } from '../../shared/incus-lines.ts';
import type { NodeSpec } from '../engines/engine.ts';
import { aliasOf } from '../engines/incus/images.ts';
import { machineMemoryMiB } from '../engines/incus/machines.ts';
import { commandLine } from './command-line.ts';
import type { LedgerCommand } from './ledger.ts';
import type { Step } from './step.ts';

/** The commands that a step will run, see `ledger`, for a lab on an Incus cluster. Each object of a lab has a profile, see `engines/incus/records.ts`. */
export function incusLedger(step: Step, lab: string): readonly LedgerCommand[] {
  const engine = (...lines: string[]) => lines.map((line) => ({ on: 'engine', line }));
  switch (step.kind) {
    case 'image':
      return engine(shellLine(['incus', 'image', 'info', aliasOf(step.tag, step.vm)]));
    case 'networks':
      return engine(...step.networks.map(({ name }) => shellLine(['incus', 'profile', 'create', name])));
    case 'nodes':
      return engine(
        ...step.nodes.map((node) => createLines(node).join(' && ')),
        ...step.nodes.map(({ name }) => shellLine(['incus', 'start', name])),
      );
    case 'commands':
      return step.chains.flat().map((command) => ({ on: command.node, line: commandLine(command) }));
    case 'copy':
      return step.to.flatMap((to) =>
        engine(
          ...step.paths.map(
            (path) =>
              `${shellLine(['incus', 'file', 'pull', `${lab}-${step.from}${path}`, '-'])} | ${shellLine(['incus', 'file', 'push', '-', `${lab}-${to}${path}`])}`,
          ),
        ),
      );
    case 'wait':
    case 'procedure':
      return [];
    case 'work':
      return step.lines;
    case 'power-cut':
      return engine(...step.nodes.map((node) => shellLine(['incus', 'stop', '--force', `${lab}-${node}`])));
    case 'remove-nodes':
      return engine(...step.nodes.map((node) => shellLine(['incus', 'delete', '--force', `${lab}-${node}`])));
    case 'remove-networks':
      return engine(...step.networks.map((network) => shellLine(['incus', 'profile', 'delete', network])));
    case 'remove-volumes':
      return engine(...step.volumes.map((volume) => `incus storage volume delete ${poolWord} ${volume}`));
    default:
      return assertNever(step);
  }
}

function createLines({ name, image, memoryMiB, pids, networks, volumes = [], vm }: NodeSpec): readonly string[] {
  const options = vm
    ? [
        '--vm',
        '--config',
        `limits.memory=${memoryMiB + machineMemoryMiB}MiB`,
        '--config',
        'security.csm=true',
        '--config',
        'security.secureboot=false',
      ]
    : ['--config', `limits.memory=${memoryMiB}MiB`, '--config', `limits.processes=${pids}`];
  return [
    shellLine(['incus', 'profile', 'create', name]),
    shellLine(['incus', 'create', aliasOf(image, vm), name, '--profile', 'default', '--profile', name, ...options]),
    ...(vm ? [`incus config device add ${name} agent disk source=agent:config`] : []),
    ...networks.map((network) => attachLine(name, network.name, network.address)),
    ...volumes.map((volume) => `incus storage volume create ${poolWord} ${volume.name}${vm ? ' --type block' : ''}`),
  ];
}
