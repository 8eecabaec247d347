import { testContract } from './contract.ts';
import { describeEachEngine } from './each-subject.ts';
import { listEnginesUnderTest } from './subjects.ts';

describeEachEngine(await listEnginesUnderTest(), testContract);
