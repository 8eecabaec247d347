import { testCasesOf } from '../troubles/live-cases.ts';

testCasesOf('postgres');
