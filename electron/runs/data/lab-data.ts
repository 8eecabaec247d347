import { join } from 'node:path';
import { LabError } from '../../../shared/errors.ts';
import type { DataPreview, SavedData } from '../../../shared/model/data.ts';
import { requestOf } from '../../labs/request-of.ts';
import { thisHost } from '../../lib/host.ts';
import { stateFolder } from '../../lib/user-folders.ts';
import { recipeOf } from '../../recipes/catalogue.ts';
import type { DataFile } from '../../recipes/data.ts';
import { plainOperator } from '../../steps/plain-operator.ts';
import type { RunsDeps } from '../deps.ts';
import { readLab } from '../read-lab.ts';
import type { Conducted, RunPlan } from '../run-plan.ts';
import { loadOrPutBack } from './load.ts';
import { dataOf, onlyWriter, refuseTooLarge, refuseUnwritable, writerOf } from './refusals.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { listed } from '../../../shared/text/sentences.ts';
import { viewOf } from '../../recipes/lab-objects.ts';
import type { Step } from '../../steps/step.ts';
import { containersOf } from '../recovery/open-changes.ts';

/** The contents of a lab's database as a file. Changes nothing. @throws LabError 'input/*' | 'command/*' */
export async function saveData(deps: RunsDeps, lab: string, signal: AbortSignal): Promise<SavedData> {
  const { data, database, server } = await findServer(deps, lab, signal);
  const { content, ...saved } = await data.save(server);
  return { database, ...saved, base64: Buffer.from(content).toString('base64') };
}

/** What loading a file would do, and the steps. Changes nothing. @throws LabError 'input/*' if it cannot be loaded */
export async function prepareLoad(
  deps: RunsDeps,
  lab: string,
  file: DataFile,
  signal?: AbortSignal,
): Promise<{ readonly preview: DataPreview; readonly conducted: Conducted }> {
  const { data, database, server, request, view } = await findServer(deps, lab, signal, loadRun(lab, file).title);
  const load = await data.planLoad(server, file);
  const { format, has, replaces, leftOut, memoryMiB } = load;
  refuseTooLarge(file.name, memoryMiB, request, view.nodes);
  refuseUnwritable(view);
  return {
    preview: { database, format, has, replaces, leftOut, memoryMiB },
    conducted: loadOrPutBack(
      load,
      data.database,
      view,
      join(stateFolder(thisHost()), 'earlier-data', `${lab}-${Date.now()}.db`),
    ),
  };
}

/** @throws LabError like {@link prepareLoad} */
export async function planLoad(deps: RunsDeps, lab: string, file: DataFile): Promise<RunPlan> {
  const { conducted } = await prepareLoad(deps, lab, file);
  const conduct: Conducted['conduct'] = async (conductor) => {
    try {
      await conducted.conduct(conductor);
    } finally {
      if (conducted.isBack()) await deps.openChanges?.forget(lab);
    }
  };
  return {
    ...loadRun(lab, file),
    steps: [],
    conducted: { ...conducted, conduct },
    replan: async () => null,
    closeTerminals: () => 0,
  };
}

/** Completes a load whose members had begun to switch to the new data. */
export async function planRestOfLoad(deps: RunsDeps, lab: string, title: string): Promise<RunPlan> {
  const { recipe, ...present } = await readLab(deps, lab);
  const away = present.found.nodes.filter(({ state }) => state !== 'running').map(({ node }) => node);
  const { database, switchOver } = dataOf(recipe, lab);
  if (switchOver !== undefined && away.length > 0)
    throw new LabError('input/invalid', `The load needs all nodes, also ${listed(away)}.`, {
      fix: 'Start or resume them first.',
    });
  const unmet = ({ databases }: LabView) =>
    onlyWriter(databases.find(({ id }) => id === database)) === null ? 'no single server takes writes' : null;
  const steps: readonly Step[] = [
    ...(switchOver?.(present) ?? []),
    { kind: 'wait', id: 'writer', title: 'Wait until a server takes writes', timeout: 180_000, unmet, script: [] },
  ];
  const ended = async () => deps.openChanges?.forget(lab);
  return { kind: 'finish', lab, title, steps, ended, replan: async () => null, closeTerminals: () => 0 };
}

/** What a load is called. */
export const loadRun = (lab: string, { name }: DataFile) =>
  ({ kind: 'load-data', lab, title: `Load ${name} into ${lab}` }) as const;

async function findServer(deps: RunsDeps, lab: string, signal: AbortSignal | undefined, title = '') {
  const there = await deps.labs.find(lab);
  const request = requestOf(lab, there);
  const recipe = recipeOf(deps.recipes, request, there);
  // Before the nodes are asked, which can take long.
  const data = dataOf(recipe, lab);
  const database = recipe.info.databases.find(({ id }) => id === data.database)?.title;
  if (database === undefined) throw new LabError('internal', `${recipe.info.kind} has no database ${data.database}.`);
  const present = await readLab(deps, lab);
  const [{ found }, view] = [present, viewOf(present)];
  const node = writerOf(
    lab,
    view.databases.find(({ id }) => id === data.database),
  );
  const open = { title, containers: containersOf(found), rest: { do: 'load-data' } } as const;
  const noteSwitch = async (hasBegun: boolean) =>
    hasBegun ? deps.openChanges?.note(lab, open) : deps.openChanges?.forget(lab);
  const operator = plainOperator(deps.engine, found, signal);
  return { data, database, request, view, server: { node, operator, lab: present, noteSwitch } };
}
