import { Readable } from 'node:stream';
import { expect, it, vi } from 'vitest';
import { LabError } from '../../../../shared/errors.ts';
import type { NodeSockets } from '../../../nodes/node-sockets.ts';
import { DaemonSource } from './daemon-source.ts';

const pidFile = '/var/run/ovn/ovn-northd.pid';
const stat = (name: string, state = 'S') => `412 (${name}) ${state} 1 412 412 0 -1\n`;

it.each([
  ['runs', { [pidFile]: '412\n', '/proc/412/stat': stat('ovn-northd') }, true],
  ['was never started', {}, false],
  ['was killed, and left its file', { [pidFile]: '412\n' }, false],
  ['left its pid to another', { [pidFile]: '412\n', '/proc/412/stat': stat('sleep') }, false],
  ['does not say, because its node is silent', { [pidFile]: null }, null],
  ['ended and was not waited for', { [pidFile]: '412\n', '/proc/412/stat': stat('ovn-northd', 'Z') }, false],
])('a daemon that %s', async (_, files: Readonly<Record<string, string | null>>, runs) => {
  const stream = (path: string) => {
    const text = files[path.replace(/^file:/, '')];
    const failed = new LabError('source/silent', text === null ? 'the relay ended' : 'No such file or directory');
    return text === undefined || text === null
      ? new Readable({ read: (): void => void 0 }).destroy(failed)
      : Readable.from([text]);
  };
  const options = { node: 'node-1', sockets: { stream } as unknown as NodeSockets, now: Date.now, onChange: () => {} };
  const source = new DaemonSource(options, { service: 'northd', pidFile });
  await vi.waitFor(() => expect([source.asking, source.runs]).toEqual([false, runs]));
  source.close();
});
