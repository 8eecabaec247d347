import type { Ability, Lack, NetworkSpec, NodeSpec } from '../engines/engine.ts';
import { needsWords } from '../engines/docker/needs.ts';
import { networkOptions } from '../engines/docker/network-options.ts';
import { label } from '../engines/labels.ts';
import { savedImage, savedVolume } from '../engines/snapshot-names.ts';
import { assertNever } from '../../shared/errors.ts';
import { poolWord } from '../../shared/incus-lines.ts';
import { commandLine } from './command-line.ts';
import { incusLedger } from './incus-ledger.ts';
import { engineLine } from '../lib/shell-words.ts';
import type { Step } from './step.ts';

/** A planned command. */
export interface LedgerCommand {
  /** `engine`, or the short name of the node it runs on. */
  readonly on: string;
  /** As a user would type it there, with `$NAME` for captured words. */
  readonly line: string;
}

/**
 * The commands that a step will run, in the order of its plan.
 * @param cli the engine's command, `docker`, `podman` or `incus`
 * @param lacks of the engine. Limits that it cannot set are left out
 */
export function ledger(step: Step, cli: string, lab: string, lacks: readonly Lack[] = []): readonly LedgerCommand[] {
  if (cli === 'incus') return incusLedger(step, lab);
  const engine = (...lines: string[]) => lines.map((line) => ({ on: 'engine', line }));
  switch (step.kind) {
    case 'image':
      return engine(engineLine(cli, ['image', 'inspect', step.tag]));
    case 'networks':
      return engine(...step.networks.map((network) => networkLine(cli, network)));
    case 'nodes':
      return engine(
        ...step.nodes.map((node) => createLines(cli, node, lacks).join(' && ')),
        ...step.nodes.map((node) => engineLine(cli, ['start', node.name])),
      );
    case 'commands':
      return step.chains.flat().map((command) => ({ on: command.node, line: commandLine(command) }));
    case 'copy':
      return step.to.flatMap((to) =>
        engine(...step.paths.map((path) => copyLine(cli, `${lab}-${step.from}:${path}`, `${lab}-${to}:${path}`))),
      );
    case 'wait':
    case 'procedure':
      return [];
    case 'work':
      return step.lines;
    case 'power-cut':
      return engine(...step.nodes.map((node) => engineLine(cli, ['kill', `${lab}-${node}`])));
    case 'remove-nodes':
      return engine(
        ...step.nodes.map((node) =>
          engineLine(cli, ['rm', '--force', ...(step.keepVolumes === true ? [] : ['--volumes']), `${lab}-${node}`]),
        ),
      );
    case 'remove-networks':
      return engine(...step.networks.map((network) => engineLine(cli, ['network', 'rm', network])));
    case 'remove-volumes':
      return engine(...step.volumes.map((volume) => engineLine(cli, ['volume', 'rm', volume])));
    default:
      return assertNever(step);
  }
}

/** E.g. `docker network create --subnet 172.28.31.0/24 --label … ovn-raft-1-mgmt`. */
function networkLine(cli: string, network: NetworkSpec): string {
  const options = networkOptions(network, cli === 'podman' ? 'podman' : 'docker');
  return engineLine(cli, [
    'network',
    'create',
    '--subnet',
    network.subnet,
    ...(network.internal ? ['--internal'] : []),
    ...Object.entries(options).flatMap(([key, value]) => ['--opt', `${key}=${value}`]),
    ...labelWords(network.labels),
    network.name,
  ]);
}

/**
 * Creates a node without starting it, and connects it to all its networks. Docker before 25 accepts only one network at creation, so each
 * further network needs its own command.
 */
export function createLines(cli: string, node: NodeSpec, lacks: readonly Lack[] = []): readonly string[] {
  const can = (wanted: Ability) => !lacks.some(({ abilities }) => abilities.includes(wanted));
  const [first, ...more] = node.networks;
  const volumes = node.volumes ?? [];
  const owner = labelWords({ [label.lab]: node.lab, [label.node]: node.node });
  const create = engineLine(cli, [
    'create',
    '--init',
    '--name',
    node.name,
    '--hostname',
    node.hostname ?? node.node,
    ...Object.entries(node.hosts ?? {}).flatMap(([name, address]) => ['--add-host', `${name}:${address}`]),
    ...(first === undefined ? [] : ['--network', first.name, '--ip', first.address]),
    ...needsWords(node.needs, cli),
    ...volumes.flatMap(({ name, path }) => ['--mount', `type=volume,source=${name},target=${path}`]),
    '--tmpfs',
    '/run',
    ...(can('memory-limit') ? ['--memory', `${node.memoryMiB}m`, '--memory-swap', `${node.memoryMiB}m`] : []),
    '--ulimit',
    'nofile=4096',
    ...(can('process-limit') ? ['--pids-limit', String(node.pids)] : []),
    ...Object.entries(node.environment).flatMap(([key, value]) => ['--env', `${key}=${value}`]),
    ...labelWords(node.labels),
    node.snapshot === undefined ? node.image : savedImage({ lab: node.lab, name: node.snapshot }, node.node),
  ]);
  return [
    ...(node.takesOver === true
      ? []
      : volumes.map(({ name }) => engineLine(cli, ['volume', 'create', ...owner, name]))),
    ...(node.snapshot === undefined
      ? []
      : volumes.map(({ name }) =>
          copyVolumeLine(cli, savedVolume(name, { lab: node.lab, name: node.snapshot ?? '' }), name, node.image),
        )),
    create,
    ...more.map((network) => engineLine(cli, ['network', 'connect', '--ip', network.address, network.name, node.name])),
  ];
}

/** Copies all files from one volume to another. @param image any image with `cp` */
export const copyVolumeLine = (cli: string, from: string, to: string, image: string): string =>
  cli === 'incus'
    ? `incus storage volume copy --volume-only ${poolWord}/${from} ${poolWord}/${to}`
    : engineLine(cli, [
        ...['run', '--rm', '--network', 'none', '--volume', `${from}:/from:ro`, '--volume', `${to}:/to`],
        ...['--entrypoint', 'cp', image, '--archive', '/from/.', '/to/'],
      ]);

function copyLine(cli: string, from: string, to: string): string {
  return `${engineLine(cli, ['cp', from, '-'])} | ${engineLine(cli, ['cp', '-', to.slice(0, to.lastIndexOf('/') + 1)])}`;
}

function labelWords(labels: Readonly<Record<string, string>>): readonly string[] {
  return Object.entries(labels).flatMap(([key, value]) => ['--label', `${key}=${value}`]);
}
