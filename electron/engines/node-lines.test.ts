import { expect, test } from 'vitest';
import { fillNodeCommandTemplates } from '../../shared/node-command-templates.ts';
import type { NodeAction } from '../../shared/model/node-action.ts';
import { createDockerCommandLines } from './docker/command-lines.ts';
import { incusCommandLines } from './incus/command-lines.ts';

const lines = (action: NodeAction) =>
  fillNodeCommandTemplates(createDockerCommandLines('podman').nodeActionTemplates, action, 'a-node-1', [
    { network: 'a-mgmt', address: '172.28.0.11', connected: true },
    { network: 'a-underlay', address: '172.28.1.11', connected: false },
  ]);

test.each<[NodeAction, string]>([
  ['kill', 'podman kill a-node-1'],
  ['stop', 'podman stop -t 10 a-node-1'],
  ['resume', 'podman unpause a-node-1'],
  ['cut', 'podman network disconnect a-mgmt a-node-1'],
  ['reconnect', 'podman network connect --ip 172.28.1.11 a-underlay a-node-1'],
])('returns the command for %s', (action, line) => {
  expect(lines(action)).toEqual([line]);
});

test('returns the commands for a node of an Incus cluster', () => {
  const addresses = [{ network: 'a-mgmt', address: '172.28.0.11', connected: false }];
  expect(fillNodeCommandTemplates(incusCommandLines.nodeActionTemplates, 'kill', 'a-node-1', addresses)).toEqual([
    'incus stop --force a-node-1',
  ]);
  expect(fillNodeCommandTemplates(incusCommandLines.nodeActionTemplates, 'reconnect', 'a-node-1', addresses)).toEqual([
    'incus config device add a-node-1 a-mgmt nic network="$(incus profile get a-mgmt user.quorate.bridge)" hwaddr=02:42:ac:1c:00:0b',
    'incus exec a-node-1 -- init address',
  ]);
});
