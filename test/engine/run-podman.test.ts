import { describeOnOtherEngine } from '../other-engines/describe-on.ts';
import { defineRunSuite } from './run-suite.ts';

await describeOnOtherEngine('podman', ['etcd', 'net'], () => defineRunSuite(`clients-podman-${process.pid}`));
