import { buildMembershipTests } from './ovn-members.ts';
import { microovnSuite, snapCommon } from './ovn-works.ts';
import { testRecipeFailures, testFinishOfCompleteLab, testRecipeResizing } from './recipe-life.ts';
import { recipeSuite } from './recipe-suite.ts';

const members = buildMembershipTests({
  service: 'ovn-ovsdb-server-nb',
  file: `${snapCommon}/data/central/db/ovnnb_db.db`,
  control: `${snapCommon}/run/ovn/ovnnb_db.ctl`,
  protocol: 'ssl',
});

recipeSuite(microovnSuite, [testRecipeFailures, testRecipeResizing, testFinishOfCompleteLab, members]);
