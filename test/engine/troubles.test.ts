import { beforeAll, test } from 'vitest';
import { buildCli } from './quorate.ts';
import { expectRecipeTestPasses } from './recipe-test-run.ts';

beforeAll(buildCli, 300_000);

// The unit tests replay all troubles. This one shows that the command still stages, judges and repairs.
test('valkey obeys the laws when its memory is full', () => expectRecipeTestPasses('valkey', 'troubles/memory-full'));
