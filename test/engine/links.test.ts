import { eachSubject } from './each-subject.ts';
import { testLinks } from './link-contract.ts';
import { findSubjects } from './subjects.ts';

eachSubject(await findSubjects(), testLinks);
