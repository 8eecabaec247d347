import { expect, test } from 'vitest';
import { activeBackup, dqlite } from '../../test/fakes/shared/replicas.ts';
import type { DatabaseView, Replica } from '../model/database.ts';
import type { NodeState } from '../model/lab.ts';
import { bringBack, secondPrimary } from './second-primary.ts';

const actions = [{ id: 'rejoin', repairs: 'old primary' }] as const;

/** @param facts of the copies, in their order */
function lab(states: readonly NodeState[], database: DatabaseView, ...facts: readonly Partial<Replica>[]) {
  const replicas = database.replicas.map((one, at) => ({ ...one, ...facts[at] }));
  return {
    nodes: states.map((state, at) => ({ name: `node-${at + 1}`, state })),
    databases: [{ ...database, replicas }],
  };
}

const failedOver = activeBackup(['dead', 'active', 'backup'], 2);
const oneDown = ['stopped', 'running', 'running'] as const;

test('names both primaries, and offers to bring the old one back as a backup', () => {
  expect(secondPrimary(lab(oneDown, failedOver), 'start', ['node-1'], actions)).toEqual({
    nodes: ['node-1'],
    caution: expect.stringMatching(
      /^node-1 was the active server .* although node-2 is active now\. This is split brain/,
    ),
    safe: { do: 'action', action: 'rejoin', node: 'node-1', backAs: 'backup' },
  });
});

test('goes by the files of a stopped node, also if it was never seen running', () => {
  const start = (facts: Partial<Replica>) => secondPrimary(lab(oneDown, failedOver, facts), 'start', ['node-1'], []);
  expect(start({ leads: null, startsLeading: false })).toBeNull();
  expect(start({ leads: true, startsLeading: false })).toBeNull();
  expect(start({ leads: false, startsLeading: true })?.caution).toMatch(/^node-1 was/);
  expect(start({ leads: null })?.caution).toMatch(/^If node-1 was/);
});

test('has nothing against voters, or against what leaves a node as it is', () => {
  expect(secondPrimary(lab(oneDown, dqlite(['gone', 'up', 'up'])), 'start', ['node-1'], actions)).toBeNull();
  expect(secondPrimary(lab(oneDown, failedOver, { cut: true }), 'reconnect', ['node-1'], actions)).toBeNull();
  const split = lab(['running', 'running'], activeBackup(['active', 'active']));
  expect(secondPrimary(split, 'start', ['node-1', 'node-2'], actions)).toBeNull();
});

test('of a whole lab with two primaries, offers to start the other nodes', () => {
  const all = ['node-1', 'node-2', 'node-3'];
  const down = activeBackup(['dead', 'dead', 'dead']);
  const starting = (...roles: readonly boolean[]) => {
    const facts = roles.map((startsLeading) => ({ leads: null, startsLeading }));
    return secondPrimary(lab(['stopped', 'stopped', 'stopped'], down, ...facts), 'start', all, actions);
  };
  expect(starting(false, true, false)).toBeNull();
  expect(starting(true, true, false)).toMatchObject({
    nodes: ['node-1', 'node-2'],
    safe: { do: 'start', nodes: ['node-3'] },
  });
});

test('does not offer to follow a primary that cannot be reached, or one that a manager chooses', () => {
  expect(bringBack(lab(oneDown, failedOver, { cutFrom: ['node-2'] }), 'node-1', actions)).toBeNull();
  expect(bringBack(lab(oneDown, failedOver, {}, { cut: true }), 'node-1', actions)).toBeNull();
  const managed = lab(['paused', 'running', 'running'], { ...failedOver, promotedBy: 'Patroni' });
  expect(secondPrimary(managed, 'resume', ['node-1'], actions)?.safe).toEqual({ do: 'kill', nodes: ['node-1'] });
});
