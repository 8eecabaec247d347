import { expect, it } from 'vitest';
import type { ClientSpec } from '../../clients.ts';
import type { FoundNode } from '../../found-resources.ts';
import { buildClientBody, buildProxiedApplicationBody, formatClientCommand } from './containers.ts';

const mount = { folder: '/home/me/app', path: '/app', isReadOnly: false };
const empty = { command: [], environment: {}, networks: [], files: [], labels: {} };

it.each([
  { hasSelinux: true, mounts: [mount], isUnlabelled: true },
  { hasSelinux: true, mounts: [], isUnlabelled: false },
  { hasSelinux: false, mounts: [mount], isUnlabelled: false },
])("drops SELinux's label only for a client that has to read the user's folders: %j", (given) => {
  const spec: ClientSpec = { ...empty, lab: 'demo', node: 'app', image: 'orders', mounts: given.mounts };
  const engine = { kind: 'podman', hasSelinux: given.hasSelinux } as const;
  const options = ['no-new-privileges', ...(given.isUnlabelled ? ['label=disable'] : [])];
  const proxy = { id: 'a', name: 'demo-client-app', labels: {} } as FoundNode;
  expect(buildClientBody(spec, engine).HostConfig?.SecurityOpt).toEqual(options);
  expect(buildProxiedApplicationBody(spec, proxy, engine).HostConfig?.SecurityOpt).toEqual(options);
  expect(formatClientCommand('podman', spec, engine).match(/(?<=--security-opt )\S+/g)).toEqual(options);
});
