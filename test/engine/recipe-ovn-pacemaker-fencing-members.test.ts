import { afterAll, beforeAll, expect, it } from 'vitest';
import { describeMissingPacemakerHealth } from '../../electron/products/ovn/pacemaker/health.ts';
import { openPacemaker, type PacemakerLab } from './pacemaker-lab.ts';

/** With `fencing=true`, experiments and changes of the members work, and fence no node that they do not cut off. */
const name = `rec-pcm-fence-m-${process.pid}`;
const members = ['node-1', 'node-2', 'node-3'];
let lab: PacemakerLab;

const waitUntilHealthy = (nodes: readonly string[]) =>
  lab.waitFor((view) => describeMissingPacemakerHealth(view, nodes) ?? view.warnings[0]?.message ?? null, 120_000);
const listFencedNodes = async (node: string) =>
  [...(await lab.output(node, 'pcs stonith history')).matchAll(/ of (node-\d) /g)].map(([, target]) => target);
const findRoles = async () => {
  const promoted = await lab.promoted();
  return { promoted, backup: members.find((node) => node !== promoted) ?? expect.fail('There is no backup.') };
};

beforeAll(async () => {
  lab = await openPacemaker(name);
  const settings = { fencing: true, demo: false };
  await lab.open.done(lab.open.runs.deploy({ recipe: 'ovn-pacemaker', name, settings }));
}, 600_000);
afterAll(() => lab.open.close());

it('fences the leader that an experiment isolates, and starts it at the end', async () => {
  const { promoted, backup } = await findRoles();
  const { experiment } = await lab.open.done(
    lab.open.trials.startExperiment(name, { source: { shipped: 'split-brain' }, force: false }),
  );
  expect(experiment).toMatchObject({ complete: true, left: [] });
  await waitUntilHealthy(members);
  expect(await listFencedNodes(backup)).toEqual([promoted]);
}, 400_000);

it('replaces a fenced node, and does not fence the new one', async () => {
  const { promoted, backup } = await findRoles();
  await lab.nbctl(backup, 'ls-add', 'kept');
  await lab.type(promoted, 'pcs stonith history cleanup', `pcs stonith fence ${backup}`);
  await lab.waitFor(({ warnings }) => (warnings.some(({ code }) => code === 'node/fenced') ? null : `${backup} is on`));
  await lab.open.done(lab.open.runs.replaceMember(name, backup, false));
  await waitUntilHealthy(members);
  await lab.copyIs(backup, 'kept');
  expect(await listFencedNodes(promoted)).toEqual([backup]);
}, 400_000);

it('removes the promoted node without fencing it', async () => {
  const { promoted, backup } = await findRoles();
  await lab.output(backup, 'pcs stonith history cleanup');
  await lab.open.done(lab.open.runs.removeMember(name, promoted, false));
  await waitUntilHealthy(members.filter((node) => node !== promoted));
  await lab.copyIs(backup, 'kept');
  expect(await listFencedNodes(backup)).toEqual([]);
}, 400_000);
