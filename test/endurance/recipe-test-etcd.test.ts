import { beforeAll, test } from 'vitest';
import { buildCli } from '../engine/quorate.ts';
import { expectFullPass } from '../engine/recipe-test-run.ts';

beforeAll(buildCli, 300_000);

test('etcd passes the full test of recipes', { timeout: 3_600_000 }, () => expectFullPass('etcd'));
