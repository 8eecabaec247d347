import { describe, expect, it } from 'vitest';
import type { DatabaseView } from '../../../../shared/model/database.ts';
import { stubDataLoss, unusedOperator, findGuardRefusal, stubStaleReplicas } from '../../../../test/fakes/guard.ts';
import { activeBackup, type SyncCondition } from '../../../../test/fakes/shared/replicas.ts';
import { threeVoters, twoBackups } from '../../../../test/fakes/shared/states.ts';
import type { StepTaskContext } from '../../steps/step.ts';
import { noConsent } from '../losses.ts';
import type { GuardedChange } from './changes.ts';
import type { ReplicaComparer } from './replica-comparer.ts';
import { runGuard, buildGuardSteps, fallbackComparer } from './guard.ts';

describe('a start', () => {
  const emptyOn = (...nodes: readonly string[]): Partial<ReplicaComparer> => ({
    explainEmptyStart: async (_, __, node) => (nodes.includes(node) ? `${node} is empty` : null),
  });
  const start = (database: DatabaseView, copies: Partial<ReplicaComparer>, node = 'node-1', keepsMemory = false) =>
    findGuardRefusal({ kind: 'start', database, node, keepsMemory }, copies);
  const lost = activeBackup(['dead', 'backup', 'backup'], 1, { promotedBy: 'Manager' });

  it('of an empty primary is refused until the others follow another one', async () => {
    expect(await start(lost, emptyOn('node-1'))).toBe(
      'Data would be lost. node-1 is empty, so node-2 and node-3 would lose all rows. Wait until Manager has promoted a backup. Repair it first if it cannot.',
    );
    expect(await start(activeBackup(['dead', 'active', 'backup'], 2), emptyOn('node-1'))).toBeNull();
  });

  it('passes for a primary with its data, for an empty follower, and for a node that is only resumed', async () => {
    expect([
      await start(lost, emptyOn('node-2', 'node-3')),
      await start(activeBackup(['dead', 'silent', 'backup']), emptyOn('node-2'), 'node-2'),
      await start(lost, emptyOn('node-1'), 'node-1', true),
    ]).toEqual([null, null, null]);
  });

  it.for([false, true])('is refused while the manager wants to replace the primary; resumed: %s', async (resumed) => {
    const replaced = activeBackup(['dead', 'active', 'backup'], 2, { promotedBy: 'Manager' });
    expect(
      await start(replaced, { explainPendingFailover: async () => 'it counts as down' }, 'node-1', resumed),
    ).toContain(
      'but it counts as down. node-1 could be promoted without the writes that it has missed. Repair node-2 first.',
    );
    expect(await start(replaced, { explainPendingFailover: async () => null }, 'node-1', resumed)).toBeNull();
  });

  it('that nobody has asked for is refused if the recipe does not say what the primary keeps', async () => {
    const implied = (database: DatabaseView) =>
      findGuardRefusal({ kind: 'start', database, node: 'node-1', isSideEffect: true }, { isPersistenceUnknown: true });
    expect(await implied(lost)).toContain('If it does not, node-2 and node-3 would lose all rows');
    expect([
      await start(lost, { isPersistenceUnknown: true }),
      await implied({ ...lost, promotesInSync: true }),
      await implied(activeBackup(['dead', 'active', 'backup'], 2)),
      await implied(activeBackup(['dead', 'dead'])),
    ]).toEqual([null, null, null, null]);
  });

  it('counts copies that are down, unless they are empty, too', async () => {
    const down = activeBackup(['dead', 'dead']);
    expect(await start(down, emptyOn('node-1'))).toContain('node-2 would lose all rows if it is');
    expect(await start(down, emptyOn('node-1', 'node-2'))).toBeNull();
    expect(await start(activeBackup(['dead', 'silent']), emptyOn('node-1', 'node-2'))).toContain('node-2 would lose');
  });

  it('of a running primary is refused if its files or a write show that nothing is saved', async () => {
    const running = activeBackup(['active', 'backup']);
    const unsaved = stubDataLoss('saves nothing');
    expect(await start(running, emptyOn('node-1'))).toContain('would start again without its writes');
    expect(await start(running, { ...emptyOn(), findUnsavedData: unsaved })).toContain('node-1 saves nothing');
    expect(await start(running, { findUnsavedData: unsaved }, 'node-2')).toBeNull();
  });

  it('is refused for a node that would take over at once, even if it is new or only resumed', async () => {
    const takesOver: ReplicaComparer['findTakeoverLoss'] = async (_, { source, survivor }) => ({
      description: `${survivor} replaces ${source}`,
      advice: 'Do not.',
    });
    const database = activeBackup(['active', 'silent']);
    expect(await start(database, { findTakeoverLoss: takesOver }, 'node-2', true)).toContain('node-2 replaces node-1');
    expect(await start(database, { findTakeoverLoss: takesOver }, 'node-3')).toContain('node-3 replaces node-1');
    expect(await start(database, { findTakeoverLoss: takesOver })).toBeNull();
  });
});

describe('a node that a manager prefers', () => {
  const beats = (...sources: readonly string[]): Partial<ReplicaComparer> => ({
    findTakeoverLoss: async (_, { source, survivor }) =>
      sources.includes(source) ? { description: `${survivor} replaces ${source}`, advice: 'Do not.' } : null,
  });

  it('is not reunited with a primary that it would replace', async () => {
    const change = { kind: 'reunite', database: activeBackup(['active', 'silent']), node: 'node-2' } as const;
    expect(await findGuardRefusal(change, beats('node-1'))).toContain('node-2 replaces node-1');
    expect(await findGuardRefusal(change, beats())).toBeNull();
  });

  it('is not cut off for a time if it would replace whichever node succeeds it', async () => {
    const database = activeBackup(['active', 'backup', 'backup']);
    const change = { kind: 'reunite', database, node: 'node-1', promotionCandidates: ['node-2', 'node-3'] } as const;
    expect(await findGuardRefusal(change, beats('node-2', 'node-3'))).toContain('by itself. node-1 replaces node-2');
    expect(await findGuardRefusal(change, beats('node-2'))).toBeNull();
  });

  it('does not start before the last primary if all are down', async () => {
    const change = { kind: 'start', database: activeBackup(['dead', 'dead']), node: 'node-2' } as const;
    const after = (last: string) =>
      findGuardRefusal(change, { ...beats('node-1'), wasPromoted: async (_, node) => node === last });
    expect(await after('node-1')).toContain('Bring the other nodes back without node-2');
    expect(await after('node-2')).toBeNull();
  });
});

describe('a stop', () => {
  const inMemory: Partial<ReplicaComparer> = { explainEmptyStart: async (_, __, node) => `${node} saves nothing` };
  const current: Partial<ReplicaComparer> = { ...inMemory, findMissingWrites: async () => null };
  const stop = (
    conditions: readonly SyncCondition[],
    copies: Partial<ReplicaComparer>,
    ...nodes: readonly number[]
  ) => {
    const database = activeBackup(conditions, 1, { promotedBy: 'Manager' });
    return findGuardRefusal({ kind: 'stop', database, nodes: nodes.map((one) => `node-${one}`) }, copies);
  };
  const healthy = ['active', 'backup', 'backup'] as const;

  it('of all nodes is refused if the primary has data, and its files or a write show that none is saved', async () => {
    expect(await stop(healthy, current, 1, 2, 3)).toContain('node-1 saves nothing');
    expect(await stop(healthy, { findUnsavedData: stubDataLoss('forgets') }, 1, 2, 3)).toContain('node-1 forgets');
    expect(await stop(healthy, { ...current, isEmpty: async () => true }, 1, 2, 3)).toBeNull();
    expect(await stop(healthy, {}, 1, 2, 3)).toBeNull();
  });

  it('of the primary passes if each successor has everything, and of a follower always', async () => {
    const lacks: ReplicaComparer['findMissingWrites'] = async (_, { survivor }) =>
      survivor === 'node-3' ? 'node-3 lacks rows' : null;
    expect(await stop(healthy, current, 1)).toBeNull();
    expect(await stop(healthy, { ...inMemory, findMissingWrites: lacks }, 1)).toContain('node-3 lacks rows');
    expect(await stop(healthy, inMemory, 2)).toBeNull();
  });

  it('without a primary keeps the last follower, unless that primary has its writes on disk', async () => {
    const lost = ['dead', 'backup', 'backup'] as const;
    expect(await stop(lost, current, 2)).toBeNull();
    expect(await stop(lost, current, 2, 3)).toContain('node-2 saves nothing');
    const startsEmpty: ReplicaComparer['explainEmptyStart'] = async (_, __, node) =>
      node === 'node-1' ? null : 'It is empty';
    expect(await stop(lost, { explainEmptyStart: startsEmpty }, 2, 3)).toBeNull();
  });

  it('of a primary that hangs is refused, since it cannot be compared', async () => {
    const down = activeBackup(['dead', 'backup']);
    const replicas = down.replicas.map((one) => (one.answers ? one : { ...one, kind: 'frozen' as const }));
    const change = { kind: 'stop', database: { ...down, replicas }, nodes: ['node-1'] } as const;
    expect(await findGuardRefusal(change, current)).toContain('it is unknown which of its writes');
  });
});

it('counts what only a primary that is down has, in a promotion', async () => {
  const change = { kind: 'promote', database: activeBackup(['dead', 'backup']), candidate: 'node-2' } as const;
  expect(await findGuardRefusal(change, {})).toBeNull();
  expect(await findGuardRefusal(change, { findUnreplicatedData: stubDataLoss('has a table') })).toContain(
    'node-1 has a table',
  );
});

describe('erasing a copy', () => {
  const erase = (conditions: readonly SyncCondition[], node: string, copies: Partial<ReplicaComparer>) =>
    findGuardRefusal({ kind: 'erase', database: activeBackup(conditions), node }, copies);
  const keptBy = (node: string): Partial<ReplicaComparer> => ({
    findMissingWrites: async (_, { survivor }) => (survivor === node ? null : `${survivor} lacks rows`),
  });

  it('without a primary passes if the product can show that another follower has everything', async () => {
    const lost = ['dead', 'backup', 'backup', 'backup'] as const;
    expect(await erase(lost, 'node-2', keptBy('node-4'))).toContain('node-2 may have the most recent replica');
    expect(await erase(lost, 'node-2', { ...keptBy('node-4'), comparableReplicas: 'servers' })).toBeNull();
    expect(await erase(lost, 'node-2', { ...keptBy('none'), comparableReplicas: 'servers' })).toContain(
      'node-3 lacks rows',
    );
    expect(await erase(['dead', 'backup'], 'node-2', { comparableReplicas: 'servers' })).toContain(
      'may have the only copy',
    );
  });

  it('compares a stopped server only if the product reads its files, and never a node that has ended', async () => {
    const copies = { ...keptBy('node-2'), comparableReplicas: 'running nodes' } as const;
    expect(await erase(['stopped', 'active'], 'node-1', copies)).toBeNull();
    expect(await erase(['stopped', 'active'], 'node-1', { ...copies, comparableReplicas: 'servers' })).toContain(
      'is unknown',
    );
    expect(await erase(['dead', 'active'], 'node-1', copies)).toContain('node-1 is not running, so it is unknown');
  });

  it('passes for one whose files show nothing of its own, apart from what is not replicated', async () => {
    const hasNothingOwn = async () => true;
    expect(await erase(['dead', 'active'], 'node-1', { hasNoUniqueWrites: hasNothingOwn })).toBeNull();
    expect(
      await erase(['dead', 'active'], 'node-1', {
        hasNoUniqueWrites: hasNothingOwn,
        findUnreplicatedData: stubDataLoss('has a table'),
      }),
    ).toContain('node-1 has a table');
  });
});

describe('the guard', () => {
  const database = twoBackups();
  const replace = (survivor: string): GuardedChange => ({ kind: 'replace', database, source: 'node-1', survivor });
  const asked = {
    changes: [replace('node-2'), replace('node-3')],
    comparer: stubStaleReplicas('node-3'),
    consent: noConsent,
  };

  it('says what is lost, how to keep it, and how to accept the loss', async () => {
    await expect(
      runGuard(unusedOperator, { ...asked, consent: { force: false, howToForce: '--force' } }),
    ).rejects.toMatchObject({
      code: 'input/invalid',
      reason: 'loses-data',
      message: 'Data would be lost. node-3 lacks rows of node-1.',
      fix: 'Save them on node-1 first. To accept the loss: --force',
    });
  });

  it('prefers the advice of the product, which can depend on the changes that lose writes', async () => {
    await expect(runGuard(unusedOperator, { ...asked, advice: 'Wait.' })).rejects.toMatchObject({ fix: 'Wait.' });
    const instead = (losing: readonly GuardedChange[]) => `Leave out ${losing.length}.`;
    await expect(runGuard(unusedOperator, { ...asked, advice: instead })).rejects.toMatchObject({
      fix: 'Leave out 1.',
    });
  });

  it('reports the outcome in its step, and takes no replica for current that it cannot compare', async () => {
    const forced = (copies: ReplicaComparer | undefined) =>
      buildGuardSteps('guard', { ...asked, comparer: copies, consent: { force: true, howToForce: null } })[0]?.run(
        unusedOperator,
        {} as StepTaskContext,
      );
    expect(await forced(stubStaleReplicas())).toBe('No write is at risk.');
    expect(await forced(undefined)).toMatch(
      /^Lost by force: It is unknown whether node-2 has the writes of node-1\. It is/,
    );
  });

  it.for<[string | undefined, GuardedChange[]]>([
    [undefined, []],
    ['Check that node-2 has every write', [replace('node-2'), { kind: 'promote', database, candidate: 'node-2' }]],
    ['Check that each successor has every write', asked.changes],
    ['Check that each successor has every write', [{ kind: 'promote', database }]],
    [
      'Check what only node-2 has',
      [
        { kind: 'erase', database, node: 'node-2' },
        { kind: 'remove', node: 'node-2' },
      ],
    ],
  ])('names its step: %s', ([title, changes]) => {
    expect(buildGuardSteps('guard', { ...asked, changes })[0]?.title).toBe(title);
  });

  it.for<[string, GuardedChange]>([
    ['node-1 has a table.', { kind: 'demote', database, node: 'node-1' }],
    ['node-1 has a table.', { kind: 'crash', database, node: 'node-1', restartsInOldRole: false }],
    ['node-1 has a table. node-1 saves nothing.', { kind: 'crash', database, node: 'node-1', restartsInOldRole: true }],
    ['node-1 has an instance.', { kind: 'remove', node: 'node-1' }],
  ])('counts what is not replicated: %s', async ([lost, change]) => {
    const stored: ReplicaComparer['findNodeLocalData'] = (_, node) =>
      stubDataLoss('has an instance')(unusedOperator, database, node);
    const copies = {
      findUnreplicatedData: stubDataLoss('has a table'),
      findUnsavedData: stubDataLoss('saves nothing'),
      findNodeLocalData: stored,
    };
    expect(await findGuardRefusal(change, copies)).toBe(`Data would be lost. ${lost} Save it.`);
    expect(await findGuardRefusal(change)).toBeNull();
  });

  it.for(['promote', 'erase', 'start', 'reunite', 'stop'] as const)(
    'trusts a majority to keep the writes: %s',
    async (does) => {
      const copies = {
        ...fallbackComparer,
        explainEmptyStart: async () => 'Empty',
        findTakeoverLoss: async () => ({ description: 'All', advice: '' }),
      };
      for (const node of ['node-1', 'node-2'])
        expect(
          await findGuardRefusal(
            { kind: does, database: threeVoters(), node, candidate: node, nodes: [node] } as GuardedChange,
            copies,
          ),
        ).toBeNull();
    },
  );
});
