import { access, constants } from 'node:fs/promises';
import type { EngineAbility, NodeSpec, UnsupportedFeature } from '../specs.ts';
import { findUnsupportedFeature } from '../unsupported-features.ts';

/** The configuration of a container engine that determines which features it supports. */
export interface ContainerEngineSetup {
  readonly engineTitle: 'Docker' | 'Podman';
  readonly rootless: boolean;
  /** False for a rootless engine on cgroup v1, whose containers get no cgroups of their own. */
  readonly hasCgroups: boolean;
  readonly limitsMemory: boolean;
  readonly limitsProcesses: boolean;
  /** Output of `--version` of Podman's OCI runtime, e.g. `runc version 1.4.0`. Empty for Docker. */
  readonly runtimeVersion: string;
  /** Why this user cannot open /dev/net/tun; null if they can, or if it does not matter. */
  readonly tunProblem: 'missing' | 'denied' | null;
}

/**
 * Lists the features that a Docker or Podman engine with this configuration does not support, each with a reason and,
 * if there is one, a command that fixes it.
 */
export function listUnsupportedFeatures(setup: ContainerEngineSetup): readonly UnsupportedFeature[] {
  return [
    ...listTunProblems(setup),
    ...listCgroupProblems(setup),
    ...listRuncProblems(setup),
    ...listRootlessProblems(setup),
  ];
}

/** Replaces each limit that the engine cannot set by 0, which means unlimited. */
export function omitUnsupportedLimits(
  { memoryMiB, pids }: Pick<NodeSpec, 'memoryMiB' | 'pids'>,
  unsupportedFeatures: readonly UnsupportedFeature[] = [],
): Pick<NodeSpec, 'memoryMiB' | 'pids'> {
  const lacks = (ability: EngineAbility) => findUnsupportedFeature({ traits: { unsupportedFeatures } }, [ability]);
  return { memoryMiB: lacks('memory-limit') ? 0 : memoryMiB, pids: lacks('process-limit') ? 0 : pids };
}

/** Checks whether this user can open the tun device. Returns the problem, or null if there is none. */
export const findTunProblem = (path = '/dev/net/tun'): Promise<ContainerEngineSetup['tunProblem']> =>
  access(path, constants.R_OK | constants.W_OK).then(
    () => null,
    ({ code }: NodeJS.ErrnoException) => (code === 'ENOENT' ? 'missing' : 'denied'),
  );

/**
 * Detects whether this machine's kernel has no IPv6, in which case a container that requests it would not start. Only
 * applies to a local engine.
 */
export const detectIpv6Problems = (path = '/proc/sys/net/ipv6'): Promise<readonly UnsupportedFeature[]> =>
  access(path).then(
    () => [],
    () => [
      {
        missingAbilities: ['ipv6'],
        message: 'Nodes have no IPv6.',
        why: 'The kernel of this machine has none, e.g. because it was started with `ipv6.disable=1`. Labs work without it.',
        fix: '',
      },
    ],
  );

/** A rootless engine connects its networks through pasta or slirp4netns, which need /dev/net/tun. */
function listTunProblems({ engineTitle, tunProblem }: ContainerEngineSetup): readonly UnsupportedFeature[] {
  if (tunProblem === null) return [];
  return [
    {
      missingAbilities: ['networks', 'tun', 'delay'],
      message: `Rootless ${engineTitle} cannot run labs on this machine.`,
      why: `Their networks need /dev/net/tun, which ${tunProblem === 'missing' ? 'does not exist' : 'you may not open'}.`,
      fix: tunProblem === 'missing' ? 'sudo modprobe tun' : 'sudo chmod 666 /dev/net/tun',
    },
  ];
}

/**
 * Reports an engine whose containers get no cgroups at all, or else the resource limits whose controller is missing.
 */
function listCgroupProblems({
  engineTitle,
  rootless,
  hasCgroups,
  limitsMemory,
  limitsProcesses,
}: ContainerEngineSetup): readonly UnsupportedFeature[] {
  if (!hasCgroups)
    return [
      {
        missingAbilities: ['pause', 'memory-limit', 'process-limit'],
        message: `${engineTitle} cannot pause nodes, take snapshots of running labs, or limit and measure memory.`,
        why: 'A rootless engine needs cgroup v2 for that. Start this machine with `systemd.unified_cgroup_hierarchy=1`, or use an engine that runs as root.',
        fix: '',
      },
    ];
  const missingLimits = [
    ...(limitsMemory ? [] : [{ ability: 'memory-limit' as EngineAbility, noun: 'memory', controller: 'memory' }]),
    ...(limitsProcesses ? [] : [{ ability: 'process-limit' as EngineAbility, noun: 'processes', controller: 'pids' }]),
  ];
  if (missingLimits.length === 0) return [];
  const controllers = missingLimits.map(({ controller }) => controller).join(' and ');
  return [
    {
      missingAbilities: missingLimits.map(({ ability }) => ability),
      message: `${engineTitle} runs nodes without limits on ${missingLimits.map(({ noun }) => noun).join(' and ')}.`,
      why: rootless
        ? `Your user has no cgroup controller for ${controllers}. systemd passes them on with \`Delegate=\` in user@.service.`
        : `The kernel has no cgroup controller for ${controllers}.`,
      fix: '',
    },
  ];
}

/**
 * Reports runc 1.3 and later as incompatible with nodes that change their network settings. For such nodes, Podman
 * hides /proc/sys/kernel (see `docker/needs.ts`), but these versions of runc still need to read a file in it.
 */
function listRuncProblems({ runtimeVersion }: ContainerEngineSetup): readonly UnsupportedFeature[] {
  const [, major = '0', minor = '0'] = /^runc version (\d+)\.(\d+)/.exec(runtimeVersion) ?? [];
  // Any other runtime counts as version 0.0.
  const isUnaffected = Number(major) < 1 || (Number(major) === 1 && Number(minor) < 3);
  if (isUnaffected) return [];
  return [
    {
      missingAbilities: ['net-settings'],
      message: `Podman with runc ${major}.${minor} cannot start nodes that change their network settings.`,
      why: 'That runc fails if /proc/sys/kernel is hidden from a node. Install crun, and set `runtime = "crun"` in containers.conf.',
      fix: '',
    },
  ];
}

function listRootlessProblems({ engineTitle, rootless }: ContainerEngineSetup): readonly UnsupportedFeature[] {
  if (!rootless) return [];
  return [
    {
      missingAbilities: ['containers'],
      message: `Rootless ${engineTitle} cannot run instances inside nodes.`,
      why: 'Instances need loop devices and user ids that only root can give them. Labs without running instances work.',
      fix: '',
    },
  ];
}
