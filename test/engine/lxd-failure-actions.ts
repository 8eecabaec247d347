import { expect, it } from 'vitest';
import { clusterListArgs, getLabQuorum, type LxdActionLab } from './lxd-action-lab.ts';

/**
 * Registers the tests of the LXD and Incus actions that stop members and repair the cluster.
 * @param quick skips kills of whole nodes, which take almost a minute
 */
export function testLxdFailureActions(lab: LxdActionLab, quick: boolean): void {
  const { client, adminArgv, service } = lab.dialect;

  it('stop the leader without failed calls', async () => {
    await lab.threeVote();
    const oldLeader = await lab.leader();
    const output = await lab.do('stop-leader');
    // One call may be late on a busy machine.
    expect(Number(/^(\d+) of 40 calls failed\.$/m.exec(output['stop'] ?? '')?.[1])).toBeLessThanOrEqual(1);
    expect(output['leader']).toMatch(/^node-\d is the new leader$/);
    expect(output['leader']).not.toContain(oldLeader);
    expect(await lab.ask(oldLeader, 'sv', 'status', service)).toMatch(/^down: /);
    await lab.do('start-daemon', oldLeader);
  });

  it('kill the leader and measure the outage', async () => {
    await lab.threeVote();
    const oldLeader = await lab.leader();
    const output = await lab.do('kill-leader');
    expect(Number(/answered after ([\d.]+) s/.exec(output['away'] ?? '')?.[1])).toBeGreaterThan(0.5);
    expect(output['leader']).not.toContain(oldLeader);
    await lab.do('start-daemon', oldLeader);
  });

  it('recover from the loss of a majority', async () => {
    await lab.threeVote();
    const survivor = (await lab.voters()).find((node) => node !== 'node-2') ?? '';
    const lost = (await lab.open.nodes()).filter((node) => node !== survivor);
    await expect(lab.run({ action: 'recover-quorum', node: survivor })).rejects.toMatchObject({
      code: 'input/invalid',
      message: expect.stringContaining('There is still a majority') as string,
    });
    // A starting daemon waits up to 20 s for a lost node whose address is unreachable. It does not wait if only that
    // node's daemon is dead.
    for (const node of lost) await (quick ? lab.killDaemon(node) : lab.killNode(node));
    await lab.seen((view) => (getLabQuorum(view).state === 'lost' ? null : getLabQuorum(view).state));
    const output = await lab.do('recover-quorum', survivor);
    // As documented, no information was deleted from the database.
    for (const node of lost) expect(output['list']).toContain(node);
    expect(await lab.open.nodes()).toEqual([survivor]);
    await lab.open.done(lab.open.runs.addMember(lab.name));
    const second = (await lab.open.nodes()).find((node) => node !== survivor) ?? '';
    const members = await lab.ask(second, client, ...clusterListArgs);
    const names = members.split('\n').map((row) => row.split(',')[0]);
    expect(names.toSorted()).toEqual([survivor, second].toSorted());
  });

  it('make a leftover Raft node and remove it', async () => {
    await lab.open.done(lab.open.runs.addMember(lab.name));
    await lab.threeVote();
    const leader = await lab.leader();
    const voters = await lab.voters();
    const [gone = '', second = ''] = voters.filter((node) => node !== leader);
    await expect(lab.run({ action: 'remove-raft-node' })).rejects.toMatchObject({ code: 'input/invalid' });
    // Query the table, because `list-database` lists only voters, and a lost member soon loses its vote.
    const raft = [...adminArgv, 'sql', 'local', 'SELECT * FROM raft_nodes'];
    const number = Number(gone.replace('node-', ''));
    const ownAddress = new RegExp(`\\.${10 + number}:8443`);
    // A member updates its own list of servers with each heartbeat, so it may not contain the latest member yet.
    await lab.settles(second, raft, (printed) => ownAddress.test(printed));
    await lab.do('leave-raft-node', gone);
    expect(await lab.ask(second, client, ...clusterListArgs)).not.toContain(gone);
    // The other members drop it with the next heartbeat, which contains only members.
    await lab.settles(await lab.leader(), raft, (printed) => ownAddress.test(printed));
    await lab.do('remove-raft-node');
    await lab.settles(await lab.leader(), raft, (printed) => printed.includes(':8443') && !ownAddress.test(printed));
    await lab.open.done(lab.open.runs.removeMember(lab.name, gone, true));
  });

  it('move a role to another member and show its failure domain', async () => {
    while ((await lab.open.nodes()).length < 4) await lab.open.done(lab.open.runs.addMember(lab.name));
    await lab.threeVote();
    const leader = await lab.leader();
    const voters = await lab.voters();
    const gone = voters.find((node) => node !== leader) ?? '';
    const nonVoter = (await lab.open.nodes()).find((node) => !voters.includes(node)) ?? '';
    await lab.do('failure-domain', nonVoter, { domain: 'rack-4' });
    const shown = await lab.ask(await lab.leader(), client, 'cluster', 'show', gone);
    const domain = /^failure_domain: (.*)$/m.exec(shown)?.[1];
    expect((await lab.do('move-role', gone))['settled']).toBe(
      `${nonVoter} took over the vote of ${gone}, in another failure domain (rack-4 instead of ${domain})`,
    );
    const raft = [...adminArgv, 'sql', 'local', 'SELECT name, role FROM raft_nodes'];
    await lab.settles(leader, raft, (printed) => new RegExp(`${nonVoter} +\\| 0 `).test(printed));
    await lab.do('start-daemon', gone);
  });

  it("kill the leader's node and measure the outage", async ({ skip }) => {
    skip(quick, 'It takes almost a minute, and `lxd-actions` tests the same plan.');
    await lab.threeVote();
    const oldLeader = await lab.leader();
    const output = await lab.do('cut-leader');
    expect(Number(/answered after ([\d.]+) s/.exec(output['away'] ?? '')?.[1])).toBeGreaterThan(0.5);
    const found = await lab.open.labs.requireResources(lab.name);
    expect(found.nodes.find(({ node }) => node === oldLeader)?.state).toBe('stopped');
    expect(output['leader']).not.toContain(oldLeader);
  });
}
