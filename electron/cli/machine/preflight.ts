import { toWireError } from '../../../shared/errors.ts';
import type { EngineTargetInfo, NodeCheck, PreflightCheck } from '../../../shared/model/engine.ts';
import { kernelAbilities, type KernelCheck } from '../../../shared/model/link.ts';
import type { CliContext } from '../cli.ts';
import type { TargetPreflight } from '../json/sources.ts';
import { withSidecarBuildProgress } from '../labs/link.ts';

const abilityLabels: Readonly<Record<PreflightCheck['ability'], string>> = {
  start: 'start with the settings of a node',
  signal: 'signals between processes',
  'unconfined-signal': 'signals without an AppArmor profile',
  tun: 'tun device',
  'packet-socket': 'packet sockets',
  drop: 'partitions and loss',
  delay: 'delay, rate and faults of an underlay',
  capture: 'packet capture',
};

const isKernelCheck = (check: PreflightCheck): check is KernelCheck =>
  kernelAbilities.some((ability) => ability === check.ability);

const listOrNull = <T>(list: readonly T[]) => (list.length === 0 ? null : list);

/** Runs the preflight check of each container engine that responds. */
export async function runPreflights(
  cli: CliContext,
  targets: readonly EngineTargetInfo[],
  shouldBuildSidecarImage: boolean,
): Promise<readonly TargetPreflight[]> {
  const preflights: TargetPreflight[] = [];
  for (const { name: place, health: earlierHealth } of targets) {
    if (earlierHealth?.state !== 'ready' || earlierHealth.engine === 'vm' || earlierHealth.engine === 'incus') continue;
    const run = () => cli.client.call('engine.preflight', { on: place, build: shouldBuildSidecarImage }, cli.signal);
    const { health, result } = await (shouldBuildSidecarImage ? withSidecarBuildProgress(cli, run) : run()).catch(
      (thrown: unknown) => {
        const { code, message } = toWireError(thrown);
        if (!code.startsWith('engine/')) throw thrown;
        return { health: earlierHealth, result: { checks: [], whyNotRun: message } };
      },
    );
    const { checks, ...reason } = result ?? { checks: [] };
    preflights.push({
      place,
      nodeChecks: listOrNull(checks.filter((check): check is NodeCheck => !isKernelCheck(check))),
      checks: listOrNull(checks.filter(isKernelCheck)),
      ...reason,
      health,
    });
  }
  return preflights;
}

/** Formats the preflight check of one engine target. */
export function formatPreflight({ place, nodeChecks, checks, whyNotRun }: TargetPreflight): string[] {
  const buildAdvice = '`quorate doctor --links` builds';
  if (nodeChecks === null) {
    const reason = whyNotRun ?? `the first deploy tries them, or ${buildAdvice} an image and tries them now`;
    return [`nodes and links on ${place}: not tried; ${reason}`];
  }
  const nodeLines = [`nodes on ${place}:`, ...nodeChecks.map(formatCheck)];
  if (checks !== null) return [...nodeLines, `links on ${place}:`, ...checks.map(formatCheck)];
  const hasStarted = nodeChecks.some(({ ability, works }) => ability === 'start' && works);
  return [
    ...nodeLines,
    `links on ${place}: not tried${hasStarted ? `; ${buildAdvice} their image and tries them` : ''}`,
  ];
}

const formatCheck = ({ ability, works, why }: PreflightCheck) =>
  `  ${abilityLabels[ability]}: ${works ? 'yes' : `no (${why})`}`;
