import { expect, it } from 'vitest';
import { suggestTunnelCommand } from './run-serve.ts';

const ssh = { SSH_CONNECTION: '10.0.0.9 50812 10.0.0.5 22' };

it.each([
  ['linux', {}, 'ssh -L 4173:127.0.0.1:4173 me@server'],
  ['linux', ssh, 'ssh -L 4173:127.0.0.1:4173 me@10.0.0.5'],
  ['linux', { ...ssh, DISPLAY: 'localhost:10.0' }, null],
  ['linux', { WAYLAND_DISPLAY: 'wayland-0' }, null],
  ['darwin', {}, null],
  ['darwin', ssh, 'ssh -L 4173:127.0.0.1:4173 me@10.0.0.5'],
] as const)('on %s with %o the command is %s', (platform, env, command) => {
  expect(suggestTunnelCommand(4173, { platform, env, user: 'me', hostname: 'server' })).toBe(command);
});
