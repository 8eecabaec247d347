import { tmpdir } from 'node:os';
import { defineRunSuite } from './run-suite.ts';

defineRunSuite(`clients-${process.pid}`, () => Promise.resolve(tmpdir()));
