import { defineRunSuite } from './run-suite.ts';

defineRunSuite(`clients-${process.pid}`);
