import { membersChange } from './ovn-members.ts';
import { microovnSuite, snapCommon } from './ovn-works.ts';
import { failures, finishes, resizes } from './recipe-life.ts';
import { recipeSuite } from './recipe-suite.ts';

const members = membersChange({
  service: 'ovn-ovsdb-server-nb',
  file: `${snapCommon}/data/central/db/ovnnb_db.db`,
  control: `${snapCommon}/run/ovn/ovnnb_db.ctl`,
  protocol: 'ssl',
});

recipeSuite(microovnSuite, [failures, resizes, finishes, members]);
