import { faultSuite } from './fault-suite.ts';
import { raftFaults } from './ovn-faults.ts';

const common = '/var/snap/microovn/common';

faultSuite({
  recipe: 'microovn',
  settings: { electionTimer: 1000 },
  database: 'nb',
  faults: raftFaults({
    nbctl: 'microovn.ovn-nbctl',
    service: 'ovn-ovsdb-server-nb',
    pidFile: `${common}/run/ovn/ovnnb_db.pid`,
    file: `${common}/data/central/db/ovnnb_db.db`,
  }),
});
