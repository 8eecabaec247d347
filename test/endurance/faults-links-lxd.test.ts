import { expect } from 'vitest';
import type { LabView } from '../../shared/model/lab.ts';
import { between } from './hunt/link-changes.ts';
import { linkFaultSuite } from './link-fault-suite.ts';

linkFaultSuite({
  recipe: 'lxd',
  settings: { offlineThreshold: 11 },
  database: 'dqlite',
  cases: {
    'the link between the followers is cut': async (lab) => {
      await lab.link(lab.followers, lab.followers);
      await lab.shows({ headline: /^Can lose only/ });
      await expect(lab.open.runs.removeMember(lab.open.name, lab.leader, false)).rejects.toThrow('too few voters');
      await lab.survives(lab.leader, false);
    },
    'a follower is a bridge, and can be elected': async (lab) => {
      await between(lab, [lab.leader], [lab.followers[1]]);
      await lab.shows({ headline: /^Can lose only/ });
      await lab.survives(lab.leader, true);
    },
    'the leader receives nothing': async (lab) => {
      await lab.link(lab.followers, [lab.leader]);
      // After the election, the API of each follower can hang for some seconds more, and Quorate rightly warns of that.
      for (const node of lab.followers) expect(await lab.checks.canWrite([node], 120_000), node).toBe(true);
      const unlisted = ({ members }: LabView) => (members[0]?.answers === true ? null : 'LXD lists no members');
      await lab.open.labs.waitFor(lab.open.name, unlisted, { timeout: 120_000, signal: new AbortController().signal });
      for (let round = 0; round < 3; round++) await lab.shows({ headline: /^Cannot lose another node/ });
      await expect(lab.does('evacuate', lab.leader)).rejects.toThrow('keep it from a quorum');
    },
    // A heartbeat of LXD takes three round trips. With 300 ms, a busy machine misses its limit of 2 s, and LXD calls members Offline.
    'all links have a delay of 200 ms': async (lab) => {
      const all = [lab.leader, ...lab.followers];
      await lab.link(all, all, { delayMs: 200, loss: 0 });
      for (let round = 0; round < 3; round++)
        await lab.shows({ headline: /^Can lose any 1 node/, warnings: ['link/slow'] });
      // `lxc config set` on a follower would take 10 to 15 s, and LXD gives up on a transaction that has waited for 10 s.
      await lab.writesOn(all);
    },
  },
});
