import { toWireError } from '../../../shared/errors.ts';
import type { PlaceInfo } from '../../../shared/model/engine.ts';
import { kernelAbilities, type KernelCheck } from '../../../shared/model/link.ts';
import type { Cli } from '../cli.ts';
import { showingBuild } from '../labs/link.ts';

/** What the kernel of an engine can do for faults of links and captures. */
export interface Kernel {
  /** `PlaceInfo.name`. */
  readonly place: string;
  /** Null if nothing was tried, because the image for it is not built. */
  readonly checks: readonly KernelCheck[] | null;
}

const uses: Readonly<Record<KernelCheck['ability'], string>> = {
  drop: 'partitions and loss',
  delay: 'delay, rate and faults of an underlay',
  capture: 'packet capture',
};

/** Tries each container engine that is ready. @param build whether to build a missing image */
export async function tryKernels(cli: Cli, places: readonly PlaceInfo[], build: boolean): Promise<readonly Kernel[]> {
  const kernels: Kernel[] = [];
  for (const { name: place, health } of places) {
    if (health?.state !== 'ready' || health.engine === 'vm' || health.engine === 'incus') continue;
    const call = () => cli.client.call('links.check', { on: place, build }, cli.signal);
    const checks = await (build ? showingBuild(cli, call) : call()).catch((thrown: unknown) => {
      const { code, message: why } = toWireError(thrown);
      if (code === 'cancelled' || code.startsWith('image/')) throw thrown;
      return kernelAbilities.map((ability) => ({ ability, works: false, why }));
    });
    kernels.push({ place, checks });
  }
  return kernels;
}

/** The result for one engine. */
export function kernelLines({ place, checks }: Kernel): string[] {
  if (checks === null)
    return [`links on ${place}: not tried; \`quorate doctor --links\` builds their image and tries them`];
  return [
    `links on ${place}:`,
    ...checks.map(({ ability, works, why }) => `  ${uses[ability]}: ${works ? 'yes' : `no (${why})`}`),
  ];
}
