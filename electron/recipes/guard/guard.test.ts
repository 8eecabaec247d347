import { describe, expect, it } from 'vitest';
import { activeBackup, type SyncCondition } from '../../../test/fakes/shared/replicas.ts';
import { toWireError } from '../../../shared/errors.ts';
import type { DatabaseView } from '../../../shared/model/database.ts';
import type { Operator } from '../../steps/step.ts';
import { noConsent } from '../losses.ts';
import type { Change } from './changes.ts';
import type { Copies } from './copies.ts';
import { guard, uncompared } from './guard.ts';

/** Null if the change passes, otherwise the refusal with its advice. */
const refusalOf = (change: Change, copies: Partial<Copies>) =>
  guard({} as Operator, { changes: [change], copies: { ...uncompared, ...copies }, consent: noConsent }).catch(
    (error: unknown) => `${toWireError(error).message} ${toWireError(error).fix}`,
  );
const loses = (what: string) => async (_: Operator, __: DatabaseView, node: string) => ({
  what: `${node} ${what}`,
  instead: 'Save it.',
});

describe('a start', () => {
  const emptyOn = (...nodes: readonly string[]): Partial<Copies> => ({
    startsEmpty: async (_, __, node) => (nodes.includes(node) ? `${node} is empty` : null),
  });
  const start = (database: DatabaseView, copies: Partial<Copies>, node = 'node-1', keepsMemory = false) =>
    refusalOf({ does: 'start', database, node, keepsMemory }, copies);
  const lost = activeBackup(['dead', 'backup', 'backup'], 1, { promotedBy: 'Manager' });

  it('of an empty primary is refused until the others follow another one', async () => {
    expect(await start(lost, emptyOn('node-1'))).toBe(
      'Data would be lost. node-1 is empty, so node-2 and node-3 would lose all rows. Wait until Manager has promoted a backup.',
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

  it('counts copies that are down, unless they are empty, too', async () => {
    const down = activeBackup(['dead', 'dead']);
    expect(await start(down, emptyOn('node-1'))).toContain('node-2 would lose all rows if it is');
    expect(await start(down, emptyOn('node-1', 'node-2'))).toBeNull();
    expect(await start(activeBackup(['dead', 'silent']), emptyOn('node-1', 'node-2'))).toContain('node-2 would lose');
  });

  it('of a running primary is refused if its files or a write show that nothing is saved', async () => {
    const running = activeBackup(['active', 'backup']);
    const unsaved = loses('saves nothing');
    expect(await start(running, emptyOn('node-1'))).toContain('would start again without its writes');
    expect(await start(running, { ...emptyOn(), unsaved })).toContain('node-1 saves nothing');
    expect(await start(running, { unsaved }, 'node-2')).toBeNull();
  });

  it('is refused for a node that would take over at once, also if it is new or only resumed', async () => {
    const takesOver: Copies['takesOver'] = async (_, { source, keeper }) => ({
      what: `${keeper} replaces ${source}`,
      instead: 'Do not.',
    });
    const database = activeBackup(['active', 'silent']);
    expect(await start(database, { takesOver }, 'node-2', true)).toContain('node-2 replaces node-1');
    expect(await start(database, { takesOver }, 'node-3')).toContain('node-3 replaces node-1');
    expect(await start(database, { takesOver })).toBeNull();
  });
});

it('counts what only a primary that is down has, in a promotion', async () => {
  const change = { does: 'promote', database: activeBackup(['dead', 'backup']), heir: 'node-2' } as const;
  expect(await refusalOf(change, {})).toBeNull();
  expect(await refusalOf(change, { unreplicated: loses('has a table') })).toContain('node-1 has a table');
});

describe('erasing a copy', () => {
  const erase = (conditions: readonly SyncCondition[], node: string, copies: Partial<Copies>) =>
    refusalOf({ does: 'erase', database: activeBackup(conditions), node }, copies);
  const keptBy = (node: string): Partial<Copies> => ({
    lacks: async (_, { keeper }) => (keeper === node ? null : `${keeper} lacks rows`),
  });

  it('without a primary passes if the product can show that another follower has everything', async () => {
    const lost = ['dead', 'backup', 'backup', 'backup'] as const;
    expect(await erase(lost, 'node-2', keptBy('node-4'))).toContain('node-2 may have the newest copy');
    expect(await erase(lost, 'node-2', { ...keptBy('node-4'), compares: 'servers' })).toBeNull();
    expect(await erase(lost, 'node-2', { ...keptBy('none'), compares: 'servers' })).toContain('node-3 lacks rows');
    expect(await erase(['dead', 'backup'], 'node-2', { compares: 'servers' })).toContain('may have the only copy');
  });

  it('compares a stopped server only if the product reads its files, and never a node that has ended', async () => {
    const copies = { ...keptBy('node-2'), compares: 'running nodes' } as const;
    expect(await erase(['stopped', 'active'], 'node-1', copies)).toBeNull();
    expect(await erase(['stopped', 'active'], 'node-1', { ...copies, compares: 'servers' })).toContain('is unknown');
    expect(await erase(['dead', 'active'], 'node-1', copies)).toContain('node-1 is not running, so it is unknown');
  });

  it('passes for one whose files show nothing of its own, apart from what is not replicated', async () => {
    const hasNothingOwn = async () => true;
    expect(await erase(['dead', 'active'], 'node-1', { hasNothingOwn })).toBeNull();
    expect(await erase(['dead', 'active'], 'node-1', { hasNothingOwn, unreplicated: loses('has a table') })).toContain(
      'node-1 has a table',
    );
  });
});
