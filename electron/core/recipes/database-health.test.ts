import { describe, expect, it } from 'vitest';
import type { LabView } from '../../../shared/model/lab.ts';
import { threeNodeLab } from '../../../test/fakes/shared/lab-view.ts';
import { dqlite } from '../../../test/fakes/shared/replicas.ts';
import { describeStatusMismatch, refuseRemovalThatLosesQuorum } from './database-health.ts';

const view = (answers: boolean, ...statuses: readonly (string | null)[]): LabView =>
  ({
    nodes: [
      { name: 'node-2', state: 'running', cut: false },
      { name: 'node-4', state: 'running', cut: true },
      { name: 'node-5', state: 'stopped', cut: false },
    ],
    members: statuses.map((status, index) => ({ name: `node-${index + 1}`, status, answers, observedAt: 1 })),
  }) as unknown as LabView;

describe('missingStatus', () => {
  it('is null if all members have the status', () => {
    expect(describeStatusMismatch(view(true, 'ONLINE', 'ONLINE'), 'ONLINE')).toBeNull();
  });

  it('names members with another status, or an unknown one', () => {
    expect(describeStatusMismatch(view(true, 'ONLINE', 'Offline', null), 'ONLINE')).toBe(
      'not ONLINE: node-2 Offline, node-3 (unknown)',
    );
  });

  it('says that a node is stopped or disconnected', () => {
    expect(describeStatusMismatch(view(true, 'Online', 'Online', 'Online', 'Offline', 'Offline'), 'Online')).toBe(
      'not Online: node-4 Offline (disconnected from its networks), node-5 Offline (stopped)',
    );
  });

  it('ignores old statuses if the product does not respond', () => {
    expect(describeStatusMismatch(view(false, 'ONLINE', 'ONLINE'), 'ONLINE')).toBe('status of the members unknown');
  });
});

it('refuses to remove even a member without a vote while there is no quorum', () => {
  const database = dqlite(['up', 'gone', 'gone', 'up'], false, ['voter', 'voter', 'voter', 'stand-by']);
  const lab = threeNodeLab([database], {}, { 'node-2': { state: 'stopped' }, 'node-3': { state: 'stopped' } });
  expect(() => refuseRemovalThatLosesQuorum(lab, 'node-4', ['dqlite'])).toThrow(
    expect.objectContaining({ fix: expect.stringContaining('Start node-2 first, because a removal needs a quorum') }),
  );
});
