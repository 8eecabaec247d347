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

/**
 * Tests the kernel of each container engine that is ready.
 * @param shouldBuild whether to build the sidecar image if it is missing
 */
export async function checkKernelSupport(
  cli: CliContext,
  targets: readonly EngineTargetInfo[],
  shouldBuild: boolean,
): Promise<readonly KernelSupport[]> {
  const kernels: KernelSupport[] = [];
  for (const { name: place, health } of targets) {
    if (health?.state !== 'ready' || health.engine === 'vm' || health.engine === 'incus') continue;
    const checkLinks = () => cli.client.call('links.check', { on: place, build: shouldBuild }, cli.signal);
    const checks = await (shouldBuild ? withSidecarBuildProgress(cli, checkLinks) : checkLinks()).catch(
      (thrown: unknown) => {
        const { code, message: why } = toWireError(thrown);
        if (code === 'cancelled' || code.startsWith('image/')) throw thrown;
        // Any other failure is reported as the reason why none of the features works.
        return kernelAbilities.map((ability) => ({ ability, works: false, why }));
      },
    );
    kernels.push({ place, checks });
  }
  return kernels;
}

/** Formats the kernel checks of one engine target. */
export function formatKernelSupport({ place, checks }: KernelSupport): string[] {
  if (checks === null)
    return [`links on ${place}: not tried; \`quorate doctor --links\` builds their image and tries them`];
  return [
    `links on ${place}:`,
    ...checks.map(({ ability, works, why }) => `  ${featureLabels[ability]}: ${works ? 'yes' : `no (${why})`}`),
  ];
}
