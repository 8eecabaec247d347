import { describeEachEngine } from './each-subject.ts';
import { testLinks } from './link-contract.ts';
import { listEnginesUnderTest } from './subjects.ts';

describeEachEngine(await listEnginesUnderTest(), testLinks);
