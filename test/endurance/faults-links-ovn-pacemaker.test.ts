import { expect } from 'vitest';
import { between } from './hunt/link-changes.ts';
import { linkFaultSuite } from './link-fault-suite.ts';

const pacemaker = { recipe: 'ovn-pacemaker', database: 'nb' };

linkFaultSuite({
  ...pacemaker,
  settings: { token: 3000 },
  cases: {
    'the promoted node is isolated': async (lab) => {
      await between(lab, [lab.leader], lab.followers);
      await lab.shows({ headline: /^Cannot lose another node/ });
      await lab.writesOn(lab.followers);
      await expect(lab.does('standby', lab.leader)).rejects.toThrow('keep it from a quorum');
    },
    'the link between the backups is cut': async (lab) => {
      await lab.link(lab.followers, lab.followers);
      await lab.shows({ headline: /^Cannot lose another node/ });
      await lab.survives(lab.leader, false);
    },
  },
});

linkFaultSuite({
  ...pacemaker,
  settings: { token: 3000, address: 'haproxy', manage_northd: true },
  cases: {
    'the load balancer does not reach the promoted node': async (lab) => {
      await between(lab, ['balancer'], [lab.leader]);
      await lab.shows({ headline: /^Clients cannot write/ });
      await lab.writesOn([]);
    },
  },
});
