import { faultSuite } from './fault-suite.ts';
import { failoverFaults, withAddress } from './pacemaker-faults.ts';

faultSuite({ ...withAddress, faults: failoverFaults });
