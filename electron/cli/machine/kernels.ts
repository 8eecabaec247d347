import { toWireError } from '../../../shared/errors.ts';
import type { EngineTargetInfo } from '../../../shared/model/engine.ts';
import { kernelAbilities, type KernelCheck } from '../../../shared/model/link.ts';
import type { CliContext } from '../cli.ts';
import { withSidecarBuildProgress } from '../labs/link.ts';

/** What the kernel of one engine target supports for link faults and packet capture, as `quorate doctor` reports it. */
export interface KernelSupport {
  /** The name of the engine target (`EngineTargetInfo.name`). */
  readonly place: string;
  /** The result for each feature, or null if nothing was tested because the sidecar image is not built. */
  readonly checks: readonly KernelCheck[] | null;
}

const featureLabels: Readonly<Record<KernelCheck['ability'], string>> = {
  drop: 'partitions and loss',
  delay: 'delay, rate and faults of an underlay',
  capture: 'packet capture',
};

/** Tests the kernel of each container engine that is ready. */
export async function checkKernelSupport(
  cli: CliContext,
  targets: readonly EngineTargetInfo[],
  shouldBuildSidecarImage: boolean,
): Promise<readonly KernelSupport[]> {
  const supportOfTargets: KernelSupport[] = [];
  for (const { name: targetName, health } of targets) {
    if (health?.state !== 'ready' || health.engine === 'vm' || health.engine === 'incus') continue;
    const runChecks = () =>
      cli.client.call('links.check', { on: targetName, build: shouldBuildSidecarImage }, cli.signal);
    const pendingChecks = shouldBuildSidecarImage ? withSidecarBuildProgress(cli, runChecks) : runChecks();
    supportOfTargets.push({ place: targetName, checks: await pendingChecks.catch(toFailedChecks) });
  }
  return supportOfTargets;
}

/** Reports an error as the reason why none of the features works. Rethrows a cancellation and an image error. */
function toFailedChecks(thrown: unknown): readonly KernelCheck[] {
  const { code, message } = toWireError(thrown);
  if (code === 'cancelled' || code.startsWith('image/')) throw thrown;
  return kernelAbilities.map((ability) => ({ ability, works: false, why: message }));
}

/** Formats the kernel checks of one engine target. */
export function formatKernelSupport({ place: targetName, checks }: KernelSupport): string[] {
  if (checks === null)
    return [`links on ${targetName}: not tried; \`quorate doctor --links\` builds their image and tries them`];
  return [
    `links on ${targetName}:`,
    ...checks.map(({ ability, works, why }) => `  ${featureLabels[ability]}: ${works ? 'yes' : `no (${why})`}`),
  ];
}
