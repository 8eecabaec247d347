import { membersChange } from './ovn-members.ts';
import { raftSuite } from './ovn-works.ts';
import { failures, finishes, resizes } from './recipe-life.ts';
import { recipeSuite } from './recipe-suite.ts';

const members = membersChange({
  service: 'ovn-nb',
  file: '/var/lib/ovn/ovnnb_db.db',
  control: '/var/run/ovn/ovnnb_db.ctl',
  protocol: 'tcp',
});

recipeSuite(raftSuite, [failures, resizes, finishes, members]);
