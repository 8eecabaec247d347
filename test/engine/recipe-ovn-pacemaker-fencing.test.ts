import { afterAll, beforeAll, expect, it } from 'vitest';
import {
  describeMissingPacemakerHealth,
  describeMissingPromotion,
} from '../../electron/products/ovn/pacemaker/health.ts';
import { findFencing } from '../../shared/model/fencing.ts';
import { openPacemaker, type PacemakerLab } from './pacemaker-lab.ts';

/** With `fencing=true`, Pacemaker really turns nodes off, and waits if it cannot. Each test leaves a healthy lab. */
const name = `rec-pcm-fence-${process.pid}`;
let members = ['node-1', 'node-2'];
let lab: PacemakerLab;

const waitUntilHealthy = () =>
  lab.waitFor((view) => describeMissingPacemakerHealth(view, members) ?? view.warnings[0]?.message ?? null, 120_000);
const waitForWarning = (code: string, text: string) =>
  lab.waitFor(
    ({ warnings }) =>
      warnings.some((one) => one.code === code && one.message.includes(text))
        ? null
        : `The warnings are: ${warnings.map(({ message }) => message).join(' ')}`,
    120_000,
  );
const getState = async (node: string) =>
  (await lab.open.engine.list(name)).nodes.find((one) => one.node === node)?.state;
const findRoles = async () => {
  const promoted = await lab.promoted();
  return { promoted, backup: members.find((node) => node !== promoted) ?? '' };
};
const canWrite = async (node: string) =>
  (await lab.open.exec(node, 'ovn-nbctl', '--timeout=5', '--may-exist', 'ls-add', 'probe')).exitCode === 0;

beforeAll(async () => {
  lab = await openPacemaker(name);
  const settings = { fencing: true, demo: false };
  await lab.open.done(lab.open.runs.deploy({ recipe: 'ovn-pacemaker', name, nodes: 2, settings }));
}, 600_000);
afterAll(() => lab.open.close());

it('does not pretend to reboot a node, nor to turn off one that it does not know', async () => {
  const reboot = await lab.open.exec('node-1', 'fence_lab', '-o', 'reboot', '-n', 'node-2');
  expect(reboot).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('turn a node on') });
  expect((await lab.open.exec('node-1', 'fence_lab', '-o', 'off', '-n', 'pcmk-2')).exitCode).toBe(1);
  await expect(lab.output('node-1', 'fence_lab -o off -n node-9')).rejects.toThrow('No node is plugged into');
  expect(await lab.output('node-1', 'fence_lab -o status -n node-2')).toBe('Status: ON\n');
});

it('lets the promoted one of two nodes win the fence race', async () => {
  const { promoted, backup } = await findRoles();
  await lab.act(backup, 'cut');
  await waitForWarning('node/fenced', `${promoted} fenced ${backup}, which stays off`);
  expect([await getState(promoted), await getState(backup)]).toEqual(['running', 'stopped']);
  await lab.nbctl(promoted, 'ls-add', 'alone');
  await lab.act(backup, 'reconnect');
  await lab.act(backup, 'start');
  await waitUntilHealthy();
  await lab.copyIs(backup, 'alone');
});

it('fences no node that joins or restarts', async () => {
  await lab.output('node-1', 'pcs stonith history cleanup');
  await lab.open.done(lab.open.runs.addMember(name));
  members = [...members, 'node-3'];
  await lab.act(await lab.promoted(), 'restart');
  await waitUntilHealthy();
  expect(await lab.output('node-3', 'pcs stonith history')).toContain('0 events found');
}, 300_000);

it('turns off the node that `pcs stonith fence` names', async () => {
  const { promoted, backup } = await findRoles();
  await lab.output(backup, `pcs stonith fence ${promoted}`);
  await waitForWarning('node/fenced', `fenced ${promoted}, which stays off`);
  expect(findFencing(await lab.look())?.fencedNodes).toMatchObject([{ node: promoted }]);
  await lab.nbctl(backup, '--may-exist', 'ls-add', 'after');
  await lab.act(promoted, 'start');
  await waitUntilHealthy();
});

it('does not turn off a node that starts at once after a crash', async () => {
  const { promoted, backup } = await findRoles();
  await lab.output(backup, 'pcs stonith history cleanup');
  await lab.act(backup, 'kill');
  await lab.act(backup, 'start');
  await waitUntilHealthy();
  // A node that has restarted does not know the history yet.
  expect(await lab.output(promoted, 'pcs stonith history')).toContain(`of ${backup} successful`);
});

it('blocks the failover while a paused node cannot be fenced, until somebody confirms', async () => {
  const { promoted, backup } = await findRoles();
  await lab.act(promoted, 'pause');
  await waitForWarning('fencing/failed', 'cannot turn off a paused node');
  expect(await canWrite(backup)).toBe(false);
  await lab.output(backup, `pcs stonith confirm ${promoted} --force`);
  await lab.nbctl(backup, '--may-exist', 'ls-add', 'confirmed');
  // The request has waited in the switch, so the wrong confirmation causes no split brain.
  await lab.act(promoted, 'resume');
  await lab.waitFor(({ nodes }) => (nodes.some(({ state }) => state === 'stopped') ? null : `${promoted} is on`));
  // An attempt that was under way fails after the confirmation, and Pacemaker then lists it as the latest event.
  await lab.output(backup, 'pcs stonith history cleanup');
  await lab.act(promoted, 'start');
  await waitUntilHealthy();
}, 300_000);

it('starts the fenced node at the end of a drill', async () => {
  await lab.open.done(lab.open.trials.startDrill(name, { fault: 'cut', target: 'leader', restore: true, limit: 90 }));
  await waitUntilHealthy();
}, 300_000);

it('fences after a snapshot was restored, and leaves no volume behind', async () => {
  await lab.open.done(lab.open.runs.takeSnapshot(name, 'saved'));
  await lab.open.done(lab.open.runs.restoreSnapshot(name, 'saved'));
  await lab.waitFor(describeMissingPromotion);
  const { promoted, backup } = await findRoles();
  await lab.output(promoted, `pcs stonith fence ${backup}`);
  await waitForWarning('node/fenced', `fenced ${backup}`);
  for (const { id } of (await lab.open.engine.list(name)).nodes) await lab.open.engine.nodes.remove(id);
  expect(await lab.open.engine.volumes.list(name)).toEqual([]);
  await lab.open.runs.removeSnapshot(name, 'saved');
}, 400_000);
