import { beforeAll, test } from 'vitest';
import { buildCli } from '../engine/quorate.ts';
import { expectTroubles } from '../engine/recipe-test-run.ts';

beforeAll(buildCli, 300_000);

test('openattic obeys the laws in all its troubles', { timeout: 3_600_000 }, () => expectTroubles('openattic'));
