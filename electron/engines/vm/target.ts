import type { HostEnvironment } from '../../lib/host.ts';
import type { EngineTarget } from '../target.ts';
import { checkQemuHealth } from './health.ts';
import { openVmEngine } from './vm.ts';

/**
 * Creates the engine target for labs whose nodes are QEMU virtual machines on this computer. It is offered even if QEMU
 * cannot run, so that its health can say what is missing.
 */
export function createVmTarget(host: HostEnvironment): EngineTarget {
  const targetNames = { name: 'vm', title: 'Virtual machines' };
  return {
    ...targetNames,
    checkHealth: async () => (await checkQemuHealth(host)).health,
    connect: async (containers) => {
      const { health, accelerator } = await checkQemuHealth(host);
      const canRunMachines = accelerator !== null;
      if (!canRunMachines) return { health, engine: null, close: () => Promise.resolve() };
      const engine = await openVmEngine({ host, accelerator, containerImages: containers });
      const close = () => {
        engine.close();
        return Promise.resolve();
      };
      return { health, engine, close, target: targetNames };
    },
  };
}
