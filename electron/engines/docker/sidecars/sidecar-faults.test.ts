import { expect, it } from 'vitest';
import { isSidecarCurrent, type ContainerFacts } from './sidecar-faults.ts';

const never = '0001-01-01T00:00:00Z';
const at = (second: number) => `2026-01-01T00:00:0${second}.123456789Z`;
const container = (status: string, startedAt: string, mode = 'container:x', created = at(1)): ContainerFacts => ({
  Created: created,
  State: { Status: status, StartedAt: startedAt },
  HostConfig: { NetworkMode: mode },
});
const keeping = container('created', never, 'none', at(5));

it.each([
  ['is newer than its node', container('running', at(5)), container('running', at(4)), true],
  ['is older than the start of its node', container('running', at(5)), container('running', at(6)), false],
  ['acted until its node stopped', container('running', at(5)), container('exited', at(4)), true],
  ['no longer acted when its node stopped', container('running', at(5)), container('exited', at(6)), false],
  ['has ended', container('exited', at(5)), container('running', at(4)), false],
  ['was never started', container('created', never, 'container:x', at(5)), container('exited', at(4)), false],
  ['has lost its node', container('running', at(5)), null, false],
  ['keeps faults for a stopped node', keeping, container('exited', at(4)), true],
  ['keeps faults for the next container', keeping, container('created', never), true],
  ['kept faults for a node that was started by hand', keeping, container('running', at(6)), false],
  ['kept faults for a node that has run since', keeping, container('exited', at(6)), false],
])('a sidecar that %s', (_what, sidecar, node, expected) => {
  expect(isSidecarCurrent(sidecar, node)).toBe(expected);
});
