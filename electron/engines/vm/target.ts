import type { Host } from '../../lib/host.ts';
import type { EngineTarget } from '../target.ts';
import { lookForQemu } from './health.ts';
import { openVmEngine } from './vm.ts';

/**
 * Creates the engine target for labs whose nodes are QEMU virtual machines on this computer. It is always offered,
 * since its health says what is missing.
 */
export function vmTarget(host: Host): EngineTarget {
  const target = { name: 'vm', title: 'Virtual machines' };
  return {
    ...target,
    look: async () => (await lookForQemu(host)).health,
    connect: async (containers) => {
      const { health, accelerator } = await lookForQemu(host);
      if (accelerator === null) return { health, engine: null, close: () => Promise.resolve() };
      const engine = await openVmEngine({ host, accelerator, containers });
      const close = () => {
        engine.close();
        return Promise.resolve();
      };
      return { health, engine, close, target };
    },
  };
}
