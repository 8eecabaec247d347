import { expect, it } from 'vitest';
import { buildViewWithLinkFaults, partitionFaults } from '../../test/fakes/shared/linked.ts';
import { activeBackup, cluster } from '../../test/fakes/shared/replicas.ts';
import type { LabEvent } from '../model/event.ts';
import type { Warning } from '../model/warning.ts';
import { analyseFaults } from './faults.ts';

it.for([
  ['across a partition is the reaction to it', 'node-3', 1],
  ['on one side of it is a fault of its own', 'node-2', 2],
] as const)('a resource that is promoted twice %s', ([, other, faultCount]) => {
  const database = cluster(['up', 'up', 'up']);
  const warning: Warning = {
    code: 'resource/two-promoted',
    traits: ['cause', 'duplicate'],
    message: 'It is promoted twice.',
    subjects: ['node-1', other],
    database: database.id,
  };
  const view = buildViewWithLinkFaults([database], partitionFaults([1, 2], [3]), { warnings: [warning] });
  expect(analyseFaults(view, []).faults).toHaveLength(faultCount);
});

const healthy = buildViewWithLinkFaults([cluster(['up', 'up', 'up'])], []);
const split = activeBackup(['active', 'active', 'backup']);
const splitWarning: Warning = { code: 'database/split', message: 'It is split.', database: split.id };
const repeatedFaults = [
  {
    view: buildViewWithLinkFaults(healthy.databases, partitionFaults([1, 2], [3])),
    event: { type: 'link', actor_id: 'links' },
    actions: ['change', 'heal'],
  },
  {
    view: { ...healthy, nodes: healthy.nodes.map((node) => ({ ...node, cut: node.name === 'node-3' })) },
    event: { type: 'node', actor_id: 'id' },
    actions: ['cut', 'restore'],
  },
  {
    view: { ...healthy, databases: [split], warnings: [splitWarning] },
    event: { type: 'database', actor_id: split.id },
    actions: ['split', 'active'],
  },
] as const;

it.for(repeatedFaults)('a second $actions.0 is not dated by the first, before its own event', (fault) => {
  const [onset, end] = fault.actions;
  const getOnset = (...actions: string[]) => {
    const events = actions.map((action, index): LabEvent => ({
      ...fault.event,
      action,
      timestamp: new Date((index + 1) * 60_000).toISOString(),
      actor_name: 'node-3',
      attributes: { is: action, was: 'node-1' },
    }));
    return analyseFaults({ ...fault.view, at: 200_000 }, events).faults[0]?.at;
  };
  expect([getOnset(onset, end), getOnset(onset, end, onset)]).toEqual([null, 180_000]);
});
