import { faultSuite } from './fault-suite.ts';
import { addressFaults, nodeFaults, refusal, resourceFaults, write } from './pacemaker-faults.ts';

faultSuite({
  recipe: 'ovn-pacemaker',
  // Monitors so rare that Pacemaker does not repair what is to be looked at.
  settings: { token: 3000, monitorAddress: 600 },
  database: 'nb',
  ...{ write, refusal },
  faults: [...nodeFaults, ...resourceFaults, ...addressFaults],
});
