import { afterAll, beforeAll, expect, it } from 'vitest';
import { getQuorum } from '../../shared/verdict/quorum.ts';
import { kind, openActiveBackup, type ActiveBackupLab } from './active-backup-lab.ts';
import { runDrillWithWitness, listNorthboundServers } from './drill-with-witness.ts';
import { expectRoles, expectWrites } from './expect-safe.ts';

/** Drills, in which Quorate promotes a backup with the commands of an operator. */
const name = `rec-act-drill-${process.pid}`;
let lab: ActiveBackupLab;
/** For the guard, a witness is a user, whose last write may only be on the old active server. */
const force = true;

beforeAll(async () => {
  lab = await openActiveBackup(name);
  await lab.open.done(lab.open.runs.deploy({ recipe: kind, name }));
}, 600_000);
afterAll(() => lab.open.close());

it('loses no acknowledged write in a drill that kills the active node, which then comes back as a backup', async () => {
  const { drill } = await runDrillWithWitness(lab.open, 'node-1', await listNorthboundServers(lab.open), {
    fault: 'kill',
    restore: true,
    force,
  });
  expectWrites(drill.writes.lost).toEqual([]);
  await lab.healthy();
  expectRoles(await lab.roles(), { active: ['node-2'], follow: ['node-1', 'node-3'], state: 'quorum' });
  // Daemons are only checked every 2 s.
  await lab.waitFor((view) => {
    const runs = view.nodes.filter(({ services }) => services.includes('northd')).map(({ name }) => name);
    return runs.join() === 'node-2' ? null : `northd on ${runs.join(', ')}`;
  });
});

it('loses none if the active node is paused, and restored by the drill later', async () => {
  const asked = { fault: 'pause', restore: false, force } as const;
  const ended = await runDrillWithWitness(lab.open, 'node-2', await listNorthboundServers(lab.open), asked);
  expect(ended.drill.remedy.map(({ on: where }) => where)).toEqual(expect.arrayContaining(['engine', 'node-2']));
  const restored = await lab.open.done(lab.open.trials.repair(ended.id));
  expect(restored).toMatchObject({ kind: 'drill', drill: { restored: true, fault: 'pause' } });
  await lab.healthy();
  expectRoles(await lab.roles(), { active: ['node-1'], follow: ['node-2', 'node-3'], state: 'quorum' });
});

it('starts a killed server again as a backup after a drill, or as active if the drill was cancelled before the promotion', async () => {
  const asked = { fault: 'process', target: 'leader', restore: true, limit: 60 } as const;
  const { drill } = await lab.open.done(lab.open.trials.startDrill(name, asked));
  expectWrites(drill?.writes.lost ?? []).toEqual([]);
  expect(drill).toMatchObject({ restored: true, left: null, target: { node: 'node-1' }, writes: { lost: [] } });
  const northbound = async () => getQuorum((await lab.inspect()).databases[0] ?? expect.fail('no nb')).leaders;
  await lab.healthy();
  expect(await northbound()).toEqual(['node-2']);

  const { runId } = await lab.open.trials.startDrill(name, { ...asked, target: 'node-2' });
  await new Promise<void>((resolve) => {
    const undo = lab.open.runs.watch(runId, (run) => {
      if (run.drill?.at === null) return;
      queueMicrotask(() => undo());
      resolve();
    });
  });
  await lab.open.runs.cancel(runId);
  expect((await lab.open.runs.waitUntilSettled(runId)).state).toBe('undone');
  await lab.healthy();
  expect(await northbound()).toEqual(['node-2']);
  await lab.action('promote', 'node-1', { database: 'nb' });
  await lab.healthy();
});
