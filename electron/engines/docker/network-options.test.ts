import { expect, it } from 'vitest';
import { buildBridgeOptions } from './network-options.ts';

it.each([
  ['docker', true, 'true'],
  // Its address is the nodes' gateway.
  ['docker', false, undefined],
  // Podman refuses the option.
  ['podman', true, undefined],
] as const)('on %s, with internal %s, sets inhibit_ipv4 to %s', (engineKind, internal, value) => {
  const options = buildBridgeOptions({ role: 'mgmt', internal }, engineKind);
  expect(options['com.docker.network.bridge.inhibit_ipv4']).toBe(value);
});
