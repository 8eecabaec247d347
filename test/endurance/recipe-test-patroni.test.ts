import { beforeAll, test } from 'vitest';
import { buildCli } from '../engine/quorate.ts';
import { expectFullPass } from '../engine/recipe-test-run.ts';

beforeAll(buildCli, 300_000);

test('patroni passes the full test of recipes', { timeout: 7_200_000 }, () => expectFullPass('patroni'));
