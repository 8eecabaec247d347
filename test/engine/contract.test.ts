import { testContract } from './contract.ts';
import { eachSubject } from './each-subject.ts';
import { findSubjects } from './subjects.ts';

eachSubject(await findSubjects(), testContract);
