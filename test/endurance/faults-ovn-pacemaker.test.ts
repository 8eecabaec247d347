import { faultSuite } from './fault-suite.ts';
import { nodeFaults, withAddress } from './pacemaker-faults.ts';

faultSuite({ ...withAddress, faults: nodeFaults });
