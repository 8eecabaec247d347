import { describe, expect, it } from 'vitest';
import {
  buildReplicaStatus,
  parseTestRecipeFile,
  buildRaftStatus,
  StatusLab,
} from '../../../../test/fakes/recipe-folders/status-lab.ts';
import { formatCommandLine } from '../../steps/command-line.ts';
import type { NodeCommand, Step } from '../../steps/step.ts';

const steps = `prepare: [{ title: Configure, run: 'configure $addresses' }]
bootstrap: [{ title: Found, run: found }]
join:
  - { title: Invite, on: peer, run: 'invite $node', save: token, retry: [busy] }
  - { title: Join, run: 'join "$token" $leaderAddress' }
leave: [{ title: Stop, run: stop }, { title: Kick, on: peer, run: 'kick $address' }]
forget: [{ title: Forget, on: leader, run: 'forget $node $leader' }]`;
const raft = parseTestRecipeFile(`${steps}\ndatabases: { raft: { kind: majority, status: raft } }`);
const managed = parseTestRecipeFile(
  `${steps}\ndatabases: { copies: { kind: primary, status: copies, promotedBy: { title: Manager } } }`,
);
const byHand = parseTestRecipeFile(`${steps}
databases: { copies: { kind: primary, status: copies, promote: promote } }
actions:
  promote: { title: Promote, on: node, steps: [{ title: Promote, run: promote }, { title: Repoint, on: others, run: repoint }] }
  follow: { title: Follow, on: node, repairs: old primary, steps: [{ title: Follow, run: 'follow $leader' }] }`);

const ids = (plan: readonly Step[]) => plan.map(({ id }) => id).join(' ');
const typed = (commands: readonly NodeCommand[] = []) =>
  commands.map((command) => `${command.node}$ ${formatCommandLine(command).split(' <<')[0]}`);
function step<K extends Step['kind']>(plan: readonly Step[], kind: K, id: string) {
  const found = plan.find((one): one is Extract<Step, { kind: K }> => one.kind === kind && one.id === id);
  return found ?? expect.fail(`There is no step ${id} in ${ids(plan)}.`);
}
const lines = (plan: readonly Step[], id: string) => typed(step(plan, 'commands', id).chains.flat());

async function labOf(
  file: typeof raft,
  says: StatusLab['says'],
  { killed = [] as number[], unmarked = [] as number[] } = {},
) {
  const lab = Object.assign(new StatusLab(file), { says, unmarked });
  const now = await (await lab.start(...killed)).readState();
  const remove = (node: string, force = false) => lab.recipe.planRemoveMember({ ...now, node, force });
  return {
    lab,
    now,
    remove,
    finish: () => lab.recipe.planDeploy(now),
    add: () => lab.recipe.planAddMember({ ...now, node: 'node-4' }),
  };
}
const led = (_: string, n: number) => buildRaftStatus(n, 1);

describe('a deploy', () => {
  it('forms the cluster on the first node, and lets the others join one by one', () => {
    const lab = new StatusLab(raft);
    const plan = lab.recipe.planDeploy(lab.empty);
    expect(ids(plan)).toBe(
      'image networks nodes install prepare:1 bootstrap:1 mark formed ' +
        'join:node-2:1 join:node-2:2 mark:node-2 joined:node-2 join:node-3:1 join:node-3:2 mark:node-3 joined:node-3',
    );
    expect([
      ...lines(plan, 'prepare:1').slice(2),
      ...lines(plan, 'join:node-3:1'),
      ...lines(plan, 'join:node-3:2'),
    ]).toEqual([
      "node-3$ env addresses='10.0.1.11 10.0.1.12 10.0.1.13' run-script --once prepare-1",
      'node-1$ env node=node-3 address=10.0.1.13 run-script --retry 60 --if busy',
      'node-3$ env leaderAddress=10.0.1.11 token="$token_node_3" run-script',
    ]);
    expect(step(plan, 'commands', 'join:node-3:1').chains[0]?.[0]).toMatchObject({
      stdin: ['invite $node'],
      capture: { secret: true },
    });
  });

  it('runs a step of all founders on a peer once, and gives its value to each', () => {
    const lab = new StatusLab(
      parseTestRecipeFile(
        "bootstrap: [{ title: Make, on: peer, run: make, save: name }, { title: Use, run: 'use $name' }]",
      ),
      2,
    );
    const plan = lab.recipe.planDeploy(lab.empty);
    expect([...lines(plan, 'bootstrap:1'), ...lines(plan, 'bootstrap:2')]).toEqual([
      'node-1$ run-script --once bootstrap-1 --keep',
      'node-1$ env name="$name_node_1" run-script --once bootstrap-2',
      'node-2$ env name="$name_node_1" run-script --once bootstrap-2',
    ]);
  });

  it('passes settings only as variables of the nodes', () => {
    const file = parseTestRecipeFile(
      'settings: { motd: { title: A, help: B, type: text, default: a } }\nbootstrap: [{ title: S, run: \'echo "$motd"\' }]',
    );
    const lab = new StatusLab(file, 1, { motd: '$(reboot)' });
    const plan = lab.recipe.planDeploy(lab.empty);
    expect(step(plan, 'nodes', 'nodes:node-1').nodes[0]?.environment).toEqual({
      motd: '$(reboot)',
      QUORATE_TITLE: 'mine',
      QUORATE_NETWORK: 'closed',
      lab: 'a',
      node: 'node-1',
      address: '10.0.1.11',
    });
    expect(JSON.stringify(step(plan, 'commands', 'bootstrap:1'))).not.toContain('reboot');
  });

  it('only prepares the nodes with form=false, and needs the least size only otherwise', () => {
    const lab = new StatusLab(parseTestRecipeFile(`${steps}\nnodes: { min: 3 }`), 2, { form: false });
    expect(ids(lab.recipe.planDeploy(lab.empty))).toBe('image networks nodes install prepare:1');
    lab.recipe.check?.(lab.request);
    expect(() => lab.recipe.check?.({ ...lab.request, settings: {} })).toThrow('needs at least 3 nodes');
  });
});

describe('finish', () => {
  it('erases nothing while no node is marked', async () => {
    const { finish, lab } = await labOf(raft, (_, n) => (n === 1 ? buildRaftStatus(1, 1, [1]) : { role: 'none' }), {
      unmarked: [1, 2, 3],
    });
    expect(ids(finish())).toBe(ids(lab.recipe.planDeploy(lab.empty)));
  });

  it('replaces only the half-joined node', async () => {
    const { finish } = await labOf(raft, led, { unmarked: [3] });
    expect(ids(finish())).toBe(
      'image networks guard:node-3 leave:node-3:1 leave:node-3:2 nodes forget:node-3:1 left install prepare:1 ' +
        'join:node-3:1 join:node-3:2 mark:node-3 joined:node-3 healthy',
    );
  });

  it('replaces a half-joined follower that does not replicate yet', async () => {
    const { finish } = await labOf(byHand, (_, n) => ({ ...buildReplicaStatus(n), connected: n !== 3 }), {
      unmarked: [3],
    });
    expect(ids(finish())).toContain('join:node-3:1');
  });

  it('keeps a node whose turn to join had not come', async () => {
    const says = (_: string, n: number) => (n === 1 ? buildRaftStatus(1, 1, [1]) : { role: 'none' });
    const { finish } = await labOf(raft, says, { unmarked: [2, 3] });
    expect(step(finish(), 'nodes', 'nodes').replacedNodes).toEqual(['node-2']);
  });

  it('does not erase a node that says nothing about its mark', async () => {
    const { finish } = await labOf(raft, (_, n) => (n === 3 ? 'hangs' : buildRaftStatus(n, 1)), { unmarked: [3] });
    expect(ids(finish())).toBe('image networks nodes healthy');
  });

  it('does not erase a marked node that the cluster has removed', async () => {
    const { finish } = await labOf(raft, (_, n) => (n === 3 ? { role: 'stopped' } : buildRaftStatus(n, 1, [1, 2])));
    expect(finish).toThrow('node-3 was a member, and cannot join again');
  });
});

describe('adding a node', () => {
  it('asks a member that works, and can be undone', async () => {
    const plan = (await labOf(raft, (_, n) => buildRaftStatus(n, 3), { killed: [1] })).add();
    expect(lines(plan, 'join:node-4:1')[0]).toMatch(/^node-2\$/);
    expect(
      typed([
        ...(step(plan, 'commands', 'join:node-4:1').undo ?? []),
        ...(step(plan, 'nodes', 'nodes:node-4').commandsAfterUndo ?? []),
      ]),
    ).toEqual([
      'node-4$ rm -f /var/lib/quorate/member',
      'node-4$ run-script',
      'node-2$ env node=node-4 address=10.0.1.14 run-script',
      'node-3$ env node=node-4 address=10.0.1.14 leader=node-3 run-script',
    ]);
  });

  it('replaces the node of a failed attempt', async () => {
    const { lab, now } = await labOf(raft, led, { unmarked: [3] });
    const plan = lab.recipe.planAddMember({ ...now, node: 'node-3' });
    expect(ids(plan)).toMatch(/^guard:node-3 leave:node-3:1 leave:node-3:2 nodes:node-3 forget:node-3:1 left install/);
  });

  it('is refused while another node is half joined', async () => {
    expect((await labOf(raft, led, { unmarked: [3] })).add).toThrow('node-3 has not finished joining');
  });
});

describe('removing a node', () => {
  it('leaves out the steps on a dead one', async () => {
    const { remove } = await labOf(raft, led, { killed: [3] });
    expect(ids(remove('node-3'))).toBe('leave:node-3:2 remove:node-3 forget:node-3:1 left');
  });

  it('waits until no member lists it', async () => {
    const { lab, now, remove } = await labOf(raft, led);
    const { unmet } = step(remove('node-3'), 'wait', 'left');
    expect(unmet(now.view)).toBe('raft on node-1 still lists node-3');
    lab.says = (_, n) => buildRaftStatus(n, 1, [1, 2]);
    expect(unmet((await lab.readState(1000)).view)).toBeNull();
  });

  it('finds the new leader for the steps after the old one is gone', async () => {
    const { lab, remove } = await labOf(raft, led);
    const plan = remove('node-1');
    lab.says = (_, n) => buildRaftStatus(n, 3, [2, 3]);
    const captured = step(plan, 'wait', 'new-leader').captureValues?.((await lab.readState(1000)).view) ?? {};
    const [forget] = step(plan, 'commands', 'forget:node-1:1').chains.flat();
    expect(captured[forget?.nodeFrom ?? '']).toBe('node-3');
    expect(forget && formatCommandLine(forget, new Map(Object.entries(captured)))).toContain(' leader=node-3 ');
  });

  it('is refused if the quorum would be lost, also with force', async () => {
    const { remove } = await labOf(raft, led, { killed: [3] });
    expect(() => remove('node-2', true)).toThrow('raft would lose its quorum');
  });

  it('keeps the container of a primary until another node has taken over', async () => {
    const { now, remove } = await labOf(managed, (_, n) => buildReplicaStatus(n));
    const plan = remove('node-1');
    expect(ids(plan)).toMatch(
      /^guard:node-1 unmark:node-1 leave:node-1:1 leave:node-1:2 successor:copies remove:node-1/,
    );
    expect(step(plan, 'wait', 'successor:copies').unmet(now.view)).toBe('node-1 has not switched over');
  });

  it('is refused for a primary that nothing replaces, and for a follower that writes need', async () => {
    const { remove } = await labOf(byHand, (_, n) => ({ ...buildReplicaStatus(n), needsFollowers: 2 }));
    expect(() => remove('node-1')).toThrow('node-1 is the primary of copies.');
    expect(() => remove('node-2')).toThrow('would have too few replicas');
  });
});

it('lets an old primary follow the other one of a split', async () => {
  const { lab, now } = await labOf(byHand, (_, n) => buildReplicaStatus(n, n === 1 ? 1 : 2));
  const follow = lab.recipe.actions.find(({ info }) => info.id === 'follow');
  expect(lines(follow?.plan({ ...now, node: 'node-1', settings: {} }) ?? [], 'follow:1')).toEqual([
    'node-1$ env leader=node-2 run-script',
  ]);
});

it.each([
  ['promote', 'node-3', 'node-3 is still replica', (n: number) => buildReplicaStatus(n, 3)],
  ['follow', 'node-1', 'node-1 is still primary', (n: number) => buildReplicaStatus(n, 2)],
])('ends the action %s when the new role is observed', async (id, node, before, line) => {
  const { lab, now } = await labOf(byHand, (_, n) => buildReplicaStatus(n, n === 1 ? 1 : 2));
  const plan = lab.recipe.actions.find(({ info }) => info.id === id)?.plan({ ...now, node, settings: {} }) ?? [];
  const { unmet } = step(plan, 'wait', 'role');
  expect(unmet(now.view)).toBe(before);
  lab.says = (_, n) => line(n);
  expect(unmet((await lab.readState(2000)).view)).toBeNull();
});

it('promotes on one side of a partition, and says what that causes', async () => {
  const { lab } = await labOf(byHand, (_, n) => buildReplicaStatus(n));
  lab.links = ['node-2', 'node-3'].map((to) => ({ from: 'node-1', to, delayMs: 0, loss: 100 }));
  const promote = lab.recipe.actions.find(({ info }) => info.id === 'promote');
  const plan = promote?.plan({ ...(await lab.readState()), node: 'node-2', settings: {} }) ?? [];
  expect(plan[1]?.title).toBe('Leave node-1 beyond the cut');
  expect(lines(plan, 'promote:2')).toEqual(['node-3$ env node=node-2 address=10.0.1.12 run-script']);
});

it('advises promoting the most recent replica before the primary is removed', async () => {
  const { remove } = await labOf(byHand, (_, n) => ({ ...buildReplicaStatus(n), index: n === 2 ? 71 : 72 }));
  expect(() => remove('node-1')).toThrow(expect.objectContaining({ fix: expect.stringContaining('promote node-3') }));
});

it('gives up a deploy whose status line stays invalid', async () => {
  const { lab, now } = await labOf(raft, () => ({ role: 'primary' }));
  const { unmet } = step(lab.recipe.planDeploy(lab.empty), 'wait', 'formed');
  expect(unmet(now.view)).toContain('printed an invalid line');
  const { view } = await lab.readState(16_000);
  expect(() => unmet(view)).toThrow('"role" must be one of');
});

it('tells the user to stop the clients before an old primary rejoins without `holdWrites`', async () => {
  const { lab, now } = await labOf(byHand, (_, n) => buildReplicaStatus(n));
  const warning = lab.recipe.actions.filter(({ info }) => info.warns);
  expect(warning.map(({ info }) => info.id)).toEqual(['follow']);
  expect(warning[0]?.caution?.({ ...now, node: 'node-2', settings: {} })).toMatch(
    /^Stop all clients first.*holdWrites/,
  );
});

it.each([
  ['', 'env myStorePort=7001 '],
  ['settings: { myStorePort: { title: Port, type: integer, default: 5, min: 1, max: 9 } }', ''],
])('gives steps the port that the leader reports, unless a setting has that name: %s', async (settings, variable) => {
  const file = parseTestRecipeFile(`${settings}
bootstrap: [{ title: Found, run: found }]
join: [{ title: Join, run: 'join $myStorePort' }]
databases: { my-store: { kind: majority, status: raft, ports: 6000 } }`);
  const { add } = await labOf(file, (_, n) => ({ ...buildRaftStatus(n, 1), port: 7000 + n }));
  expect(lines(add(), 'join:node-4:1')).toEqual([`node-4$ ${variable}run-script`]);
});
