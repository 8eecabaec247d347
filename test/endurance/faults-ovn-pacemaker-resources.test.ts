import { faultSuite } from './fault-suite.ts';
import { addressFaults, resourceFaults, withAddress } from './pacemaker-faults.ts';

// Each fault takes a minute, so these run beside those of the nodes, on a lab of their own.
faultSuite({ ...withAddress, faults: [...resourceFaults, ...addressFaults] });
