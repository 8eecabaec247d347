import { expect } from 'vitest';
import { between } from './hunt/link-changes.ts';
import { linkFaultSuite } from './link-fault-suite.ts';

const pidFile = '/var/run/ovn/ovnnb_db.pid';

linkFaultSuite({
  recipe: 'ovn-active-backup',
  settings: { demo: false },
  database: 'nb',
  cases: {
    'the active server is isolated, and a promotion leaves it alone': async (lab) => {
      const {
        leader,
        followers: [heir],
      } = lab;
      await between(lab, [leader], lab.followers);
      await lab.shows({ headline: /^Clients cannot write/ });
      await lab.writesOn([leader]);
      expect(await lab.does('promote', heir)).toContain(`${leader} is beyond the cut and still active`);
      await lab.shows({ headline: /are split/, warnings: ['database/split', 'link/cut'] });
      await lab.sh(leader, 'ovn-nbctl --timeout=20 --wait=sb ls-add old-side');
      await lab.sh(heir, 'ovn-nbctl --timeout=20 --wait=sb ls-add new-side');
      await expect(lab.does('mend', heir)).rejects.toThrow('their link is cut');
      await expect(lab.does('demote', leader, { source: heir })).rejects.toThrow('their link is cut');
      await lab.heal();
      expect(await lab.does('mend', heir)).toContain('old-side');
      await lab.shows({ headline: /^Can lose only/, warnings: [] });
    },
    'a promotion kills an active server that hangs': async (lab) => {
      await lab.sh(lab.leader, `pkill -STOP -F ${pidFile}`);
      await lab.shows({ headline: /^Clients cannot write/, warnings: ['database/active-silent'] });
      await lab.does('promote', lab.followers[0]);
      await expect(lab.sh(lab.leader, `pkill -CONT -F ${pidFile}`)).rejects.toThrow();
      expect(await lab.checks.canWrite(lab.followers, 30_000)).toBe(true);
    },
    'a backup of a backup, and a backup that hangs, have a warning': async (lab) => {
      const [first, second] = lab.followers;
      await lab.does('repoint', second, { source: first });
      await lab.shows({ headline: /^Can lose only/, warnings: ['replica/backup-of-backup'] });
      await lab.does('repoint', second, { source: lab.leader });
      await lab.sh(second, `pkill -STOP -F ${pidFile}`);
      await lab.shows({ headline: /^Can lose only/, warnings: ['replica/stopped'] });
    },
  },
});
