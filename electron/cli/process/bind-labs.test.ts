import { beforeEach, expect, it } from 'vitest';
import { ToyLab } from '../../../test/fakes/walkthroughs/toy-lab.ts';
import type { BackendClient } from '../../../shared/rpc/client.ts';
import { waitForRun } from '../../lib/rpc/wait-for-run.ts';
import type { CliContext } from '../cli.ts';
import { bindLabs } from './bind-labs.ts';

const { signal } = new AbortController();
const refusal = { code: 'input/unknown', reason: 'lab-replaced' };
let toy: ToyLab;
let cli: CliContext;

const deploy = async (client: Pick<BackendClient, 'call'>, name: string) =>
  waitForRun(toy.client, (await client.call('lab.deploy', { recipe: 'toy', name })).runId, signal);
const destroy = async (client: Pick<BackendClient, 'call'>, lab: string) =>
  waitForRun(toy.client, (await client.call('lab.destroy', { lab })).runId, signal);

beforeEach(async () => {
  toy = await ToyLab.open();
  cli = bindLabs({ client: toy.client, engine: toy.engine } as unknown as CliContext, () => false);
});

it('applies the answer to a question to the labs that existed when it was asked', async () => {
  for (const lab of ['a', 'b']) await deploy(toy.client, lab);
  await cli.bindExistingLabs?.();
  await destroy(toy.client, 'a');
  await deploy(toy.client, 'a');
  await expect(destroy(cli.client, 'a')).rejects.toMatchObject(refusal);
  await expect(cli.engine.list('a')).rejects.toMatchObject(refusal);
  await destroy(cli.client, 'b');
  expect((await toy.engine.list()).networks.map(({ lab }) => lab)).toEqual(['a']);
});

it('cleans up the lab that the command has deployed, and no later one', async () => {
  await deploy(cli.client, 'a');
  await destroy(cli.client, 'a');
  await deploy(cli.client, 'a');
  await destroy(toy.client, 'a');
  await deploy(toy.client, 'a');
  await expect(destroy(cli.client, 'a')).rejects.toMatchObject(refusal);
});
