import { expect, it } from 'vitest';
import type { DataRequest } from '../../../../shared/model/data.ts';
import type { DatabaseView } from '../../../../shared/model/database.ts';
import { polledLabs } from '../../../../test/fakes/runs/polled-labs.ts';
import { toyRecipe } from '../../../../test/fakes/runs/toy-recipe.ts';
import { ToyRuns } from '../../../../test/fakes/runs/toy-runs.ts';
import { buildViewWithLinkFaults } from '../../../../test/fakes/shared/linked.ts';
import { cluster } from '../../../../test/fakes/shared/replicas.ts';
import { withReplicaOverrides } from '../../../../test/fakes/shared/judged.ts';
import { commandsStep } from '../../recipes/commands.ts';
import { parseDataDescription } from '../../recipes/data/description.ts';
import { createScriptedData } from '../../recipes/data/scripted-data.ts';
import type { RunsDeps } from '../deps.ts';
import { planLoad, planRestOfLoad } from './plan-load.ts';
import { DataTransfer } from './transfer.ts';

const writable = cluster(['up', 'up']);
const unwritable = { ...writable, outage: { why: 'The disk is full' } };
const refusal = 'cannot load data now. The disk is full. Nothing was changed.';
const request: DataRequest = { lab: 'a', inputs: [{ name: 'shop.db', isFolder: false }], bytes: 1, add: false };

async function backendWith(database: DatabaseView, dataOverrides = {}): Promise<RunsDeps> {
  const toy = new ToyRuns();
  await toy.deploy();
  const data = createScriptedData({ database: database.id, accepts: [], save: '', check: '', prepare: null, load: '' });
  const tag = async (name: string) => name;
  toy.engine.onAttach = (workspace) => {
    const freeBytes = '0';
    workspace.onInput(() => workspace.print(freeBytes));
    workspace.onInputEnd(() => workspace.exit(0));
  };
  return {
    engine: toy.engine,
    labs: polledLabs(toy.engine, async () => buildViewWithLinkFaults([database], [])),
    images: { tag, ensure: tag },
    recipes: new Map([
      [
        'toy',
        { ...toyRecipe, info: { ...toyRecipe.info, databases: [database] }, data: { ...data, ...dataOverrides } },
      ],
    ]),
    closeTerminals: () => 0,
  };
}

it('takes no file for a lab whose clients cannot write, but still opens it for a save', async () => {
  const backend = await backendWith(unwritable);
  await expect(DataTransfer.open(backend, request)).rejects.toThrow(refusal);
  const save = await DataTransfer.open(backend, { ...request, inputs: [] });
  await save.close();
});

it('refuses a checked file if the lab has become unwritable since the check', async () => {
  const checked = { preview: parseDataDescription(''), plan: () => ({ replace: [] }) };
  const load = async (database: DatabaseView) => {
    const transfer = { inputNamesText: 'shop.db', request, checkedLoad: checked } as unknown as DataTransfer;
    return planLoad(await backendWith(database), transfer, { ignoreErrors: false, stateFolder: 'unused' });
  };
  await expect(load(unwritable)).rejects.toThrow(refusal);
  await expect(load(writable)).resolves.toMatchObject({ kind: 'load-data' });
});

it('completes an interrupted switch only if all servers were seen to be down', async () => {
  const planRest = async (database: DatabaseView) => {
    const switchStep = commandsStep('switch', 'Switch', []);
    const backend = await backendWith(database, { planSwitchToStagedData: () => [switchStep] });
    const load = { title: 'Load' } as Parameters<typeof planRestOfLoad>[2];
    return (await planRestOfLoad(backend, 'a', load, () => Promise.reject(new Error('unused')))).steps[0]?.id;
  };
  const down = cluster(['silent', 'silent']);
  expect(await planRest(down)).toBe('switch');
  expect(await planRest(cluster(['up', 'silent']))).toBe('leave-out-switch');
  await expect(planRest(withReplicaOverrides(down, { 'node-2': { asking: true } }))).rejects.toThrow(
    'Quorate has heard nothing from node-2',
  );
});
