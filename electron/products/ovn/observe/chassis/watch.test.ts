import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { usualTiming } from '../../../../../test/fakes/engines/fake-sockets.ts';
import type { LabRequest } from '../../../../../shared/model/request.ts';
import { FakeEngine } from '../../../../../test/fakes/engines/fake-engine.ts';
import type { FoundNode } from '../../../../engines/found-resources.ts';
import { LabSockets } from '../../../../engines/nodes/lab-sockets.ts';
import type { NodeSocket, NodeSockets } from '../../../../engines/nodes/node-sockets.ts';
import { observeWith } from '../../../../core/observers/life-cycle.ts';
import { ovnSources } from '../../info.ts';
import { DaemonConnection } from '../daemons/daemon-connection.ts';
import { BridgeConnection } from './bridge-connection.ts';
import { ChassisWatch, type ChassisRegistry } from './watch.ts';

const registry: ChassisRegistry = {
  listChassis: (name) => [{ name, encapIp: '' }],
  chassisLags: new Map(),
  southboundWorks: true,
  northdVersion: null,
  expectedSouthboundAddresses: null,
  isChassisEnabled: () => true,
};

const observe = observeWith((lab) => {
  const chassis = lab.addPart(new ChassisWatch(lab, ovnSources.chassis ?? expect.fail('no daemons')));
  return {
    getObservations: () => ({
      databases: [],
      services: new Map(),
      answers: new Map(),
      ...chassis.evaluate(registry, () => null),
    }),
  };
});

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers().restoreAllMocks());

test.each([100, 6000])('an initial poll finds a stopped database of the switch, if that takes %d ms', async (delay) => {
  const open = (): NodeSocket => ({
    onAbsent: (listener) => void setTimeout(listener, delay),
    onListening: () => {},
    onText: () => {},
    onClose: () => {},
    write: () => {},
    close: () => {},
  });
  vi.spyOn(LabSockets.prototype, 'getForNode').mockReturnValue({
    open,
    ...usualTiming,
    setDown: () => {},
  } as unknown as NodeSockets);
  vi.spyOn(DaemonConnection.prototype, 'query').mockResolvedValue(['connected', 'running']);
  vi.spyOn(DaemonConnection.prototype, 'diagnose').mockResolvedValue('stopped');
  vi.spyOn(BridgeConnection.prototype, 'readReceivedCounts').mockResolvedValue(null);
  const observer = observe({
    request: { name: 'a', settings: {} } as LabRequest,
    engine: new FakeEngine(),
    now: () => Date.now(),
    onChange: () => void observer.current(),
  });
  onTestFinished(() => observer.close());
  const node: Partial<FoundNode> = {
    id: '1',
    node: 'node-1',
    state: 'running',
    since: 0,
    labels: {},
    attachedNetworks: [],
  };
  observer.updateNodes([node as FoundNode]);
  while (!observer.isSettled() || observer.awaitsWarnings?.()) await vi.advanceTimersByTimeAsync(50);
  expect(observer.current().warnings).toMatchObject([{ code: 'chassis/not-working', node: 'node-1' }]);
});
