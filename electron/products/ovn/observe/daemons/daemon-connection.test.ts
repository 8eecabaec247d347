import { Readable } from 'node:stream';
import { expect, onTestFinished, test, vi } from 'vitest';
import { usualTiming } from '../../../../../test/fakes/engines/fake-sockets.ts';
import { LabError } from '../../../../../shared/errors.ts';
import type { NodeSocket, NodeSockets } from '../../../../engines/nodes/node-sockets.ts';
import { DaemonConnection } from './daemon-connection.ts';

const pid = { '/run/ovn-northd.pid': '412\n' };
const process = (name: string, state: string) => ({ ...pid, '/proc/412/stat': `412 (${name}) ${state} 1 412\n` });
const wanted = (state: string) => ({ '/etc/service/northd/supervise/status': `${'\0'.repeat(17)}${state}\0\0` });

/** @param files null for one that cannot be read in time */
function socketsWith(files: Readonly<Record<string, string | null>>) {
  const stream = (path: string) => {
    const text = files[path.replace(/^file:/, '')];
    const failed = new LabError('source/silent', text === null ? 'the relay ended' : 'No such file or directory');
    return text === undefined || text === null
      ? new Readable({ read: (): void => void 0 }).destroy(failed)
      : Readable.from([Buffer.from(text)]);
  };
  return { stream, ...usualTiming } as unknown as NodeSockets;
}

test.each([
  ['runs', process('ovn-northd', 'S'), 'silent', false],
  ['got SIGSTOP', process('ovn-northd', 'T'), 'frozen', false],
  ['was never started', { ...wanted('d'), '/etc/service/northd/down': '' }, 'stopped', false],
  ['was stopped with sv', wanted('d'), 'stopped', true],
  ['is started again and again', { ...pid, ...wanted('u') }, 'failing', false],
  ['left its pid to another', process('sleep', 'T'), 'stopped', false],
  ['ended and was not waited for', process('ovn-northd', 'Z'), 'stopped', false],
  ['is on a node that does not respond', { '/run/ovn-northd.pid': null }, 'silent', false],
])('a daemon that %s', async (_, files, silence, hasRun) => {
  const link = new DaemonConnection(socketsWith(files), {
    program: 'ovn-northd',
    runFolder: '/run',
    service: 'northd',
  });
  expect([await link.diagnose(), link.hasRun]).toEqual([silence, hasRun]);
});

test.each([
  ['was killed', pid, true],
  ['may not have started yet', {}, false],
])('a daemon without a service that %s', async (_, files, hasRun) => {
  const link = new DaemonConnection(socketsWith(files), { program: 'ovn-northd', runFolder: '/run' });
  expect([await link.diagnose(), link.hasRun]).toEqual(['stopped', hasRun]);
});

test('waits for the socket of a daemon that starts, but not of one that ends', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const files: Readonly<Record<string, string>> = process('ovn-northd', 'S');
  const stream = (path: string) => Readable.from([Buffer.from(files[path.replace(/^file:/, '')] ?? '')]);
  let listens = true;
  let hangUp: (reason: string) => void = () => {};
  const open = (): NodeSocket => {
    let respond: (text: string) => void = () => {};
    return {
      onListening: () => {},
      onAbsent: queueMicrotask,
      onText: (listener) => (respond = listener),
      onClose: (listener) => (hangUp = listener),
      write: (text) => listens && setTimeout(respond, 10, text.replace(/"method":"\w+"/, '"result":"active"')),
      close: () => {},
    };
  };
  const sockets = { stream, open, ...usualTiming } as unknown as NodeSockets;
  const link = new DaemonConnection(sockets, { program: 'ovn-northd', runFolder: '/run' });
  const askedSoon = () => Promise.race([link.query('status'), vi.advanceTimersByTimeAsync(100).then(() => 'waits')]);
  expect(await askedSoon()).toEqual(['active']);
  listens = false;
  hangUp('ended');
  expect(await askedSoon()).toBe('silent');
});

test.each([
  [
    'has opened its control socket',
    '0000: 00000002 00000000 00010000 0001 01 77 /var/run/ovn-northd.412.ctl\n',
    'silent',
  ],
  ['is still starting', '', 'failing'],
])('a daemon without a pid file that %s', async (_, boundSockets, silence) => {
  const toHex = (text: string) => Buffer.from(text).toString('hex');
  const files = {
    ...wanted('u'),
    '/proc/412/stat': '412 (ovn-northd) S 1 412\n',
    '/proc/net/unix': boundSockets,
    'programs:': `P 412 0 ${toHex('ovn-northd')} ${toHex('ovn-northd\0--pidfile')}\n`,
  };
  const daemon = { program: 'ovn-northd', runFolder: '/run', service: 'northd' };
  expect(await new DaemonConnection(socketsWith(files), daemon).diagnose()).toBe(silence);
});
