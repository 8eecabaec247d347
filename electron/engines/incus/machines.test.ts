import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { LabError } from '../../../shared/errors.ts';
import type { IncusApi, IncusApiRequest } from './api.ts';
import { listVmCapableHosts, buildMachineConfig, retryWhileBooting } from './machines.ts';

it('uses only hosts that respond and have QEMU', async () => {
  const json = ({ query }: IncusApiRequest) =>
    Promise.resolve({ environment: { driver: query?.['target'] === 'm1' ? 'lxc' : 'qemu | lxc' } });
  const hosts = ['m1', 'm2', 'm3'].map((name) => ({ name, isOnline: name !== 'm3', address: '', message: '' }));
  expect(await listVmCapableHosts({ requestJson: json } as unknown as IncusApi, hosts)).toEqual(['m2']);
});

it('passes variables to a machine as text', () => {
  const value = `a 'b' "$(c)"\n\`d\``;
  const lines = buildMachineConfig(256, { NOTE: value }, [])['user.node'];
  expect(execFileSync('sh', ['-c', `${lines}\nprintf %s "$NOTE"`]).toString()).toBe(value);
});

it('waits for the agent of a machine up to a limit, and for nothing else', async () => {
  const failing = (message: string) =>
    retryWhileBooting({ timeoutFactor: 0.0005 }, () => Promise.reject(new LabError('engine/refused', message)));
  await expect(failing("VM agent isn't currently running")).rejects.toThrow('did not boot within 0.06 s');
  await expect(failing('Instance not found')).rejects.toThrow('Instance not found');
});
