import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, onTestFinished, test } from 'vitest';
import { buildCli, quorate } from '../engine/quorate.ts';
import { expectFullPass } from '../engine/recipe-test-run.ts';
import { expectQuorateSucceeds } from './place-suite.ts';

const long = { timeout: 3_600_000 };

beforeAll(buildCli, 300_000);

test('what `recipe new` writes passes the full test of recipes', long, async () => {
  const parent = await mkdtemp(join(tmpdir(), 'quorate-new-'));
  onTestFinished(async () => {
    await quorate('recipe', 'remove', 'mine');
    await rm(parent, { recursive: true });
  });
  await expectQuorateSucceeds('recipe', 'new', join(parent, 'mine'));
  await expectFullPass(join(parent, 'mine'));
});

test('the example of the manual passes it', long, async () => {
  onTestFinished(async () => void (await quorate('recipe', 'remove', 'nats')));
  await expectFullPass(join(import.meta.dirname, '..', '..', 'resources', 'recipe-examples', 'nats'));
});
