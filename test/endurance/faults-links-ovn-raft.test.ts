import { setTimeout } from 'node:timers/promises';
import { expect } from 'vitest';
import { partitionLab } from '../../electron/links/change-links.ts';
import { labLinks } from '../../shared/links/reach.ts';
import { proofLimit } from '../../shared/model/proof.ts';
import { summaryOf } from '../../shared/verdict/summary.ts';
import { until } from '../engine/until.ts';
import { between } from './hunt/link-changes.ts';
import { linkFaultSuite, type LinkedLab } from './link-fault-suite.ts';

const ovn = { recipe: 'ovn-raft', settings: { electionTimer: 1000 }, database: 'nb' };

/** After a restore, chance decides where the Southbound's leader and the active northd are, and with them what a bridge does. */
async function allOnLeader({ sh, leader, followers }: LinkedLab): Promise<void> {
  const southbound = 'ovn-appctl -t /var/run/ovn/ovnsb_db.ctl';
  const leads = async (node: string) =>
    (await sh(node, `${southbound} cluster/status OVN_Southbound`)).includes('Role: leader');
  const moved = async () => {
    if (await leads(leader)) return true;
    for (const node of followers)
      if (await leads(node)) await sh(node, `${southbound} cluster/failure-test transfer-leadership`);
    await setTimeout(2000);
    return null;
  };
  await until(moved, () => `${leader} does not lead the Southbound`, 120_000);
  for (const node of followers) await sh(node, 'ovn-appctl -t ovn-northd pause');
  const isActive = async () => (await sh(leader, 'ovn-appctl -t ovn-northd status')).includes('active') || null;
  await until(isActive, () => `northd on ${leader} is not active`, 60_000);
  for (const node of followers) await sh(node, 'ovn-appctl -t ovn-northd resume');
}

linkFaultSuite({
  ...ovn,
  cases: {
    'the port of Raft is cut between the followers': async (lab) => {
      await lab.link(lab.followers, lab.followers, { port: 6643 });
      const view = await lab.shows({ headline: /^Can lose only/ });
      expect(summaryOf(view).expendable).toEqual(lab.followers.toSorted());
      await lab.survives(lab.leader, false);
    },
    'a follower is a bridge, and can be elected': async (lab) => {
      await allOnLeader(lab);
      await between(lab, [lab.leader], [lab.followers[1]]);
      await lab.shows({ headline: /^Can lose only/ });
      await lab.survives(lab.leader, true);
    },
    'the leader receives nothing, and is removed by force': async (lab) => {
      const { name, runs } = lab.open;
      await lab.link(lab.followers, [lab.leader]);
      await lab.shows({ headline: /^Cannot lose another node/ });
      await lab.writesOn(lab.followers);
      await expect(runs.addMember(name)).rejects.toThrow('while links are cut');
      await expect(runs.removeMember(name, lab.leader, false)).rejects.toThrow('keep it from a quorum');
      await lab.open.done(runs.removeMember(name, lab.leader, true));
      expect(await lab.checks.canWrite(lab.followers, 30_000)).toBe(true);
    },
    'every node is alone': async (lab) => {
      const all = [lab.leader, ...lab.followers];
      await lab.link(all, all);
      await lab.shows({ headline: /no quorum/, warnings: ['database/no-quorum', 'link/cut'] });
      await lab.writesOn([]);
    },
    'the port of the clients is cut at the leader': async (lab) => {
      await between(lab, [lab.leader], lab.followers, { port: 6641 });
      await lab.shows({ headline: /^Clients cannot write to OVN NB/ });
      await lab.writesOn([lab.leader]);
    },
    'a tunnel is cut one way': async (lab) => {
      await lab.link([lab.leader], [lab.followers[0]], { network: 'underlay' });
      const { tunnels } = await lab.shows({ headline: /^Can lose any 1 node/ });
      expect(tunnels.map(({ state }) => state).toSorted()).toEqual(['down', 'up', 'up']);
      const ping = `ping -c 2 -W 1 -I vm${lab.leader.at(-1)} 10.0.0.${lab.followers[0].at(-1)}`;
      await expect(lab.sh(lab.leader, ping)).rejects.toThrow('100% packet loss');
    },
    'all links have a delay of 700 ms': async (lab) => {
      const all = [lab.leader, ...lab.followers];
      // In one step, the gap between two heartbeats could exceed the election timer.
      for (const delayMs of [175, 350, 525, 700]) await lab.link(all, all, { delayMs, loss: 0 });
      for (let round = 0; round < 3; round++)
        await lab.shows({
          headline: /^Can lose any 1 node/,
          warnings: ['link/slow'],
          also: ['replica/half-connected'],
        });
      await lab.survives(lab.leader, true);
    },
    'a proof is right, and leaves the links as they were': async (lab) => {
      const { name, trials, labs } = lab.open;
      await lab.link(lab.followers, lab.followers);
      const before = await lab.shows({ headline: /^Can lose only/ });
      const { proof } = await lab.open.done(trials.prove(name, { nodes: [], limit: proofLimit.usual }));
      expect(proof?.trials.map(({ judgement }) => judgement)).toEqual(['right', 'right', 'right']);
      expect(new Set(labLinks(await labs.inspect(name, { timeout: 30_000 })))).toEqual(new Set(labLinks(before)));
    },
  },
});

linkFaultSuite({
  ...ovn,
  nodes: 5,
  cases: {
    'a ring cannot lose its leader': async (lab) => {
      await partitionLab(lab.open, { lab: lab.open.name, partition: { shape: 'ring' } });
      await lab.shows({ headline: /^Can(?:not)? lose (?:only|another)/ });
      await lab.survives(lab.leader, false);
    },
  },
});
