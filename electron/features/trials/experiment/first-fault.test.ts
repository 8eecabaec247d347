import { expect, test } from 'vitest';
import type { LabView } from '../../../../shared/model/lab.ts';
import { buildVerdictInput } from '../../../../test/fakes/shared/judged.ts';
import { cluster } from '../../../../test/fakes/shared/replicas.ts';
import type { ScheduleStep } from './file/schedule.ts';
import { previewFirstFault } from './first-fault.ts';

const wait: ScheduleStep = { kind: 'wait', ms: 1000, nodes: [] };
const kill: ScheduleStep = { kind: 'node', action: 'kill', nodes: ['leader'] };
const first = (steps: readonly ScheduleStep[], isLed = true) =>
  previewFirstFault(
    { ...buildVerdictInput([cluster(['up', 'up', 'up'], isLed)]), name: 'a', networks: [] } as unknown as LabView,
    steps,
    {
      database: 'nb',
      clientNodes: ['node-1', 'node-2'],
    },
  );

test('the first fault of a schedule has the nodes that have its roles now', () => {
  expect(first([wait, kill, { ...kill, nodes: ['node-2'] }])).toEqual({ title: 'Kill node-1', lost: ['node-1'] });
  expect(first([{ kind: 'partition', shape: 'isolate', sizes: [], nodes: ['leader'], network: 'mgmt' }])).toMatchObject(
    {
      how: 'partition',
      links: expect.arrayContaining([expect.objectContaining({ from: 'node-3', to: 'node-1', network: 'mgmt' })]),
    },
  );
  expect(first([{ kind: 'link', fault: { delayMs: 50, loss: 0 }, oneWay: false, nodes: [] }])).toMatchObject({
    links: [{ from: 'node-1' }, { from: 'node-2' }],
  });
});

test('there is no forecast without a leader, or after a step that changes the lab in another way', () => {
  expect([first([kill], false), first([{ kind: 'failover', nodes: [] }, kill])]).toEqual([null, null]);
});
