import { faultSuite } from './fault-suite.ts';
import { raftFaults } from './ovn-faults.ts';

faultSuite({
  recipe: 'ovn-raft',
  settings: { electionTimer: 1000 },
  database: 'nb',
  faults: raftFaults({
    service: 'ovn-nb',
    pidFile: '/var/run/ovn/ovnnb_db.pid',
    file: '/var/lib/ovn/ovnnb_db.db',
    nbctl: 'ovn-nbctl',
  }),
});
