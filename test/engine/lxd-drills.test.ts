import { beforeAll, describe, expect, it } from 'vitest';
import { incusDialect, lxdDialect } from '../../electron/products/lxd/dialect.ts';
import { drillFaults, findDrillEvent } from '../../shared/model/drill.ts';
import { LxdActionLab } from './lxd-action-lab.ts';
import { expectWrites } from './expect-safe.ts';

describe.each([lxdDialect, incusDialect])('drills on $title', (dialect) => {
  const lab = new LxdActionLab(dialect);
  const list = (node: string, kind: string) => lab.ask(node, dialect.client, kind, 'list', '--format', 'csv');
  const contents = async (node: string) => [await list(node, 'project'), await list(node, 'profile')];
  let before: readonly string[] = [];

  beforeAll(async () => {
    await lab.open.done(lab.open.runs.deploy({ recipe: dialect.kind, name: lab.name }));
    before = await contents('node-1');
    expect(before.join()).not.toContain('exit');
  }, 300_000);

  it.each(drillFaults)('%s of the leader loses no acknowledged write, and leaves nothing behind', async (fault) => {
    await lab.threeVote();
    const leader = await lab.leader();
    const ended = await lab.open.done(
      lab.open.trials.startDrill(lab.name, {
        fault,
        target: 'leader',
        restore: true,
        limit: fault === 'pause' ? 30 : 90,
      }),
    );
    const drill = ended.drill ?? expect.fail('The run has no drill.');
    const laps = drill.laps.map(({ title, ms }) => `${title} ${ms}`).join(', ');
    console.info(`${dialect.kind} ${fault}: ${drill.outcome}, gap ${drill.writes.longestGap} ms; ${laps}`);
    expectWrites(drill.writes.lost ?? []).toEqual([]);
    expect(drill).toMatchObject({ target: { node: leader, led: true }, left: null, writes: { lost: [] } });
    // A member of Incus can wait for a paused leader until that is resumed.
    if (fault !== 'pause') expect(drill.outcome).not.toBe('limit');
    // The writes go through the leader, although they are sent to another member.
    expect(drill.canary.from).not.toBe(leader);
    expect(drill.writes.longestGap ?? Infinity).toBeGreaterThan(2 * drill.canary.every);
    if (fault !== 'process')
      expect(findDrillEvent(drill, 'leader')?.title).toMatch(new RegExp(`^(?!${leader})node-\\d leads$`));
    await lab.threeVote();
    expect(await contents(leader)).toEqual(before);
  });
});
