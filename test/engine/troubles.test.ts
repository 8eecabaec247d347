import { beforeAll, test } from 'vitest';
import { buildCli } from './quorate.ts';
import { expectTroubles } from './recipe-test-run.ts';

beforeAll(buildCli, 300_000);

// One of each way to a warning: a table of causes, a client with its own address, and a command of the product as the repair.
test.each([
  ['etcd', 'wal-damaged'],
  ['ovn-raft', 'wrong-address'],
  ['postgres', 'password-changed'],
])('%s obeys the laws in the trouble %s', (recipe, name) => expectTroubles(recipe, `troubles/${name}`));
