import { expect, it, onTestFinished, vi } from 'vitest';
import { LabError } from '../../../shared/errors.ts';
import type { IncusApi } from './api.ts';
import { HostWatch } from './host-watch.ts';

it('reports a host that goes offline and comes back, outlasts a failed poll, and stops without subscribers', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const statuses = [null, 'Online', null, 'Offline', 'Online', 'Offline'];
  const requestJson = async () => {
    const status = statuses.shift();
    if (status === null) throw new LabError('engine/unreachable', 'No host responds.');
    return [{ server_name: 'host-1', url: 'https://198.18.0.1:8443', status, message: '' }];
  };
  const api = { requestJson, addAddresses: () => {} } as unknown as IncusApi;
  const seen: string[] = [];
  const watch = new HostWatch(api, (host) => seen.push(`lost ${host}`), 1000);

  const unsubscribe = watch.follow((host, isOnline) => seen.push(`${host} ${isOnline ? 'online' : 'offline'}`));
  await vi.advanceTimersByTimeAsync(4500);
  unsubscribe();
  await vi.advanceTimersByTimeAsync(5000);

  expect(seen).toEqual(['lost host-1', 'host-1 offline', 'host-1 online']);
  expect(statuses).toEqual(['Offline']);
});
