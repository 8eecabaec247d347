import { beforeAll, expect, test, vi } from 'vitest';
import type { LabView } from '../../shared/model/lab.ts';
import { hasElections } from '../../shared/model/replication.ts';
import { getTally } from '../../shared/verdict/quorum.ts';
import { computeVerdict } from '../../shared/verdict/verdict.ts';
import { deployOperatedLab } from './operated-lab.ts';
import { buildCli, inspectWithCli, quorate } from './quorate.ts';

beforeAll(buildCli, 300_000);
vi.setConfig({ testTimeout: 900_000 });

/** Reads from a printed forecast what it says about one database, in the form of {@link observeDatabase}. */
function readForecast(printed: string, short: string) {
  const sentence =
    printed.split('\n').find((line) => new RegExp(`(^| of | and | or |, )${short}[ ,.]`).test(line)) ?? '';
  const role = /gets no replica/.test(sentence) ? 'none' : /^node-\d+ becomes a (\S+)/.exec(sentence)?.[1];
  const voters = /(?:keeps?|voters? to) (\d+)/.exec(sentence)?.[1];
  return { short, role, voters: voters === undefined ? undefined : Number(voters) };
}

function observeDatabase(database: LabView['databases'][number], addedNode: string | null) {
  const { kind = 'none' } = database.replicas.find(({ node }) => node === addedNode) ?? {};
  const standbyRole = hasElections(database) ? 'stand-by' : database.traits.words.follower;
  const role = { leader: 'voter', standby: standbyRole }[kind as string] ?? kind;
  return {
    short: database.short,
    role: addedNode === null ? undefined : role,
    voters: hasElections(database) ? getTally(database).voters : undefined,
  };
}

/** `+` adds a node, and `-N` removes node-N. */
test.for([
  ['microovn', 3, ['+', '-3', '-2', '+']],
  ['lxd', 2, ['+', '+', '-3', '-2']],
  ['incus', 2, ['+', '+', '-3', '-2']],
  ['etcd', 2, ['+', '-1']],
  ['postgres', 2, ['+', '-2']],
  ['ovn-raft', 2, ['+', '-1']],
  ['ovn-active-backup', 2, ['+', '-2']],
  ['ovn-pacemaker', 2, ['+', '-2']],
  ['openattic', 2, ['+', '-2']],
  ['patroni', 3, ['+', '-1']],
  ['valkey', 3, ['+', '-1']],
] as const)('%s: what is forecast for adding and removing nodes comes true', async ([recipe, size, changes]) => {
  const lab = await deployOperatedLab(`fc-${recipe}`, recipe, '--nodes', String(size));
  for (const change of changes) {
    await lab.seen((view) => computeVerdict(view, Date.now()).healthy);
    const words = change === '+' ? ['add', lab.name] : ['remove', lab.name, `node${change}`];
    const { exitCode, stdout, stderr } = await quorate('member', ...words, '--yes', '--json');
    expect(exitCode, stderr).toBe(0);
    const addedNode = change === '+' ? (JSON.parse(stdout) as { node: string }).node : null;
    // The progress of the run follows the forecast, which ends with the margin and its advice.
    const [printed = '', outcome] = /^[^]*?^Afterwards, (.*)\.$/m.exec(stderr) ?? [];
    expect(outcome, stderr).toBeDefined();
    const clause = /^the lab (.*?)(?:, as before|, unless .*)?$/.exec(outcome ?? '')?.[1];
    const observe = async () => {
      const view = await inspectWithCli(lab.name);
      const verdict = computeVerdict(view, Date.now());
      return {
        databases: view.databases.map((database) => observeDatabase(database, addedNode)),
        outcome: clause === undefined ? verdict.margin : verdict.clause,
      };
    };
    const { databases } = await observe();
    // Some products only assign the roles with their next heartbeat.
    await expect.poll(observe, { timeout: 45_000, message: `${change}\n${printed}` }).toEqual({
      databases: databases.map(({ short }) => readForecast(printed, short)),
      outcome: clause ?? 0,
    });
  }
});

test('microovn: the headline names the command that restores the margin, and no change starts without a quorum', async () => {
  const lab = await deployOperatedLab('fc-advice', 'microovn', '--nodes', '5');
  const getVerdict = (view: LabView) => computeVerdict(view, Date.now());
  await lab.seen((view) => getVerdict(view).detail.endsWith('of MicroOVN, but not of OVN NB or OVN SB'));
  const { stderr } = await quorate('member', 'remove', lab.name, 'node-3', '--yes');
  expect(stderr).toContain(`quorate exec ${lab.name} node-4 -- microovn enable central`);
  await lab.seen((view) => getVerdict(view).detail.endsWith('run microovn enable central on node-4'));
  await lab.read('node-4', 'microovn enable central');
  const { members } = await lab.seen((view) => getVerdict(view).margin === 1);

  const standby = members.find(({ role }) => role === 'stand-by')?.name ?? '';
  await lab.loseQuorum('node-1', 'node-2');
  await lab.refuses(/Start node-1 first, because a join needs a quorum/, 'member', 'add', lab.name);
  await lab.refuses(/Start node-1 first, because a removal needs/, 'member', 'remove', lab.name, standby, '--yes');
});
