import { randomUUID } from 'node:crypto';
import { LabError } from '../../../../shared/errors.ts';
import { kernelAbilities, type KernelCheck } from '../../../../shared/model/link.ts';
import { withFallback } from '../../../lib/with-timeout.ts';
import type { SidecarSpec } from '../../specs.ts';
import type { DockerApi } from '../api.ts';
import { startSidecar } from './run.ts';

/** How long the whole check may take. */
const checkTimeoutMs = 30_000;

/**
 * Tests whether the kernel supports link faults and packet capture, by running `quorate-links --check` in a container
 * that has no network and belongs to no lab.
 * @throws LabError 'engine/*'
 */
export async function checkKernel(api: DockerApi, kind: 'docker' | 'podman', image: string): Promise<KernelCheck[]> {
  const runCheck = async (privileges: SidecarSpec['needs']) => {
    // The container belongs to no node, so the node's fields are empty.
    const { attached: sidecarProcess } = await startSidecar(api, kind, {
      name: `quorate-check-${randomUUID().slice(0, 6)}`,
      node: { id: '', name: '', lab: '', node: '' },
      isIsolated: true,
      purpose: 'check',
      image,
      command: ['quorate-links', '--check'],
      needs: privileges,
    });
    let output = '';
    sidecarProcess.onData((bytes) => (output += Buffer.from(bytes).toString()));
    sidecarProcess.onStderr((bytes) => (output += Buffer.from(bytes).toString()));
    await withFallback(new Promise((resolve) => sidecarProcess.onEnd(resolve)), checkTimeoutMs, null);
    await sidecarProcess.kill();
    return output;
  };
  const output = await runCheck(['net-admin', 'net-raw', 'tun']).catch((error: unknown) => {
    // An engine without the tun device refuses to start a container that requests it, so retry without that device.
    if (error instanceof LabError && error.detail?.includes('/dev/net/tun') === true)
      return runCheck(['net-admin', 'net-raw']);
    throw error;
  });
  return parseKernelCheck(output);
}

/**
 * Parses the output of `quorate-links --check`.
 * @param output one line per kernel ability, with `ok` or an error, e.g. `drop ok` or
 *   `delay nft: Could not process rule`
 */
export const parseKernelCheck = (output: string): KernelCheck[] =>
  kernelAbilities.map((ability) => {
    const [, result = `no result: ${output.trim()}`] = new RegExp(`^${ability} (.*)$`, 'm').exec(output) ?? [];
    return result === 'ok' ? { ability, works: true } : { ability, works: false, why: result.trim() };
  });
