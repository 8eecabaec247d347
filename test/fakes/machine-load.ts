import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';
import { onTestFinished, vi } from 'vitest';

/** Makes the machine seem to have this load for each processor, until the test ends. */
export function stubMachineLoad(perProcessor: number): void {
  const spy = vi.spyOn(os, 'loadavg').mockReturnValue([perProcessor * os.cpus().length, 0, 0]);
  syncBuiltinESMExports();
  onTestFinished(() => {
    spy.mockRestore();
    syncBuiltinESMExports();
  });
}
