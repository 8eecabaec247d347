import { buildMembershipTests } from './ovn-members.ts';
import { raftSuite } from './ovn-works.ts';
import { testRecipeFailures, testFinishOfCompleteLab, testRecipeResizing } from './recipe-life.ts';
import { recipeSuite } from './recipe-suite.ts';

const members = buildMembershipTests({
  service: 'ovn-nb',
  file: '/var/lib/ovn/ovnnb_db.db',
  control: '/var/run/ovn/ovnnb_db.ctl',
  protocol: 'tcp',
});

recipeSuite(raftSuite, [testRecipeFailures, testRecipeResizing, testFinishOfCompleteLab, members]);
