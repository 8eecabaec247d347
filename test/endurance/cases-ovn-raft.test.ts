import { testCasesOf } from '../troubles/live-cases.ts';

testCasesOf('ovn-raft');
