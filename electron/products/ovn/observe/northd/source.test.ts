import { Readable } from 'node:stream';
import { expect, onTestFinished, test, vi } from 'vitest';
import { usualTiming } from '../../../../../test/fakes/engines/fake-sockets.ts';
import type { NodeSockets } from '../../../../engines/nodes/node-sockets.ts';
import { NorthdSource } from './source.ts';

const files: Readonly<Record<string, string>> = {
  '/run/ovn-northd.pid': '412\n',
  '/proc/412/stat': '412 (ovn-northd) S 1 412\n',
  '/proc/412/cmdline': 'ovn-northd\0--ovnnb-db=tcp:10.0.0.1:6643',
  '/etc/service/northd/supervise/pid': '412\n',
  '/etc/service/northd/run': 'exec ovn-northd',
};

test('knows the run script of a northd that is connected, since that can be to a wrong port', async () => {
  const sockets = {
    ...usualTiming,
    stream: (path: string) => Readable.from([Buffer.from(files[path.replace(/^file:/, '')] ?? '')]),
    open: () => {
      let respond: (text: string) => void = () => {};
      return {
        onText: (listener: typeof respond) => (respond = listener),
        onAbsent: () => {},
        onClose: () => {},
        close: () => {},
        write: (text: string) => setImmediate(respond, text.replace(/"method":"[\w-]+"/, '"result":"connected"')),
      };
    },
  };
  const source = new NorthdSource(
    { node: 'node-1', sockets: sockets as unknown as NodeSockets, now: Date.now, onChange: () => {} },
    { program: 'ovn-northd', runFolder: '/run', service: 'northd' },
  );
  onTestFinished(() => source.close());
  await vi.waitUntil(() => source.state !== null);
  expect(source).toMatchObject({ state: { isConnectedTo: { nb: true, sb: true } }, runScript: 'exec ovn-northd' });
});
