import { describe } from 'vitest';
import { describeOnOtherEngine } from '../other-engines/describe-on.ts';
import { testStagedSnapshots } from './staged-snapshot-suite.ts';
import { createDockerSource } from './subjects.ts';

describe("on this machine's Docker", () => testStagedSnapshots(createDockerSource('10.215')));

await describeOnOtherEngine('docker', ['base:trixie'], () => testStagedSnapshots(createDockerSource('10.216')));
