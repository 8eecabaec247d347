import { describe, expect, it } from 'vitest';
import { incusDialect, lxdDialect } from '../../electron/products/lxd/dialect.ts';
import { expectRunFailure } from './failure-of.ts';
import { clusterListArgs, LxdActionLab, getLabQuorum } from './lxd-action-lab.ts';

/** The product calls a wiped member Online until its offline threshold has passed, which here is after the test. */
describe.each([lxdDialect, incusDialect])('a wiped member of $title', (dialect) => {
  const lab = new LxdActionLab(dialect);
  const { name } = lab;
  const wipe = (node: string) => lab.open.runs.breakDisks(name, { nodes: [node], fault: { is: 'wipe' } });

  it('has no vote', async () => {
    await lab.open.done(lab.open.runs.deploy({ recipe: dialect.kind, name, settings: { offlineThreshold: 600 } }));
    await lab.threeVote();
    await lab.open.done(wipe('node-2'));
    await lab.seen(({ warnings }) =>
      warnings.some(({ code, node }) => code === 'replica/damaged' && node === 'node-2') ? null : 'no warning',
    );
    const view = await lab.view();
    expect(view.members.map(({ status }) => status)).toEqual(['Online', 'Online', 'Online']);
    expect(getLabQuorum(view)).toMatchObject({ voting: ['node-1', 'node-3'], canLose: 0 });
  });

  it('keeps another voter from being removed or wiped', async () => {
    const removal = await expectRunFailure(lab.open, lab.open.runs.removeMember(name, 'node-3', false));
    expect(removal.message).toContain('would lose its quorum');
    expect((await expectRunFailure(lab.open, wipe('node-3'))).message).toContain('Fewer than a majority');
  });

  it('can be replaced', async () => {
    await lab.open.done(lab.open.runs.replaceMember(name, 'node-2', false));
    await lab.seen((view) => (getLabQuorum(view).canLose === 1 ? null : 'cannot lose a node'));
  });

  it('can be replaced as a stand-by too', async () => {
    const { runs } = lab.open;
    await lab.open.done(runs.addMember(name));
    await lab.open.done(wipe('node-4'));
    await lab.seen(({ warnings }) => (warnings.some(({ code }) => code === 'replica/damaged') ? null : 'no warning'));
    expect(await lab.voters()).not.toContain('node-4');
    await lab.open.done(runs.replaceMember(name, 'node-4', false));
    expect(await lab.ask('node-4', dialect.client, ...clusterListArgs)).toContain('node-4');
  });
});
