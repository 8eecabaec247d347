import { LabError } from '../../../../shared/errors.ts';
import {
  formatDataErrorCount,
  formatDataError,
  type DataPreview,
  type DataRequest,
} from '../../../../shared/model/data.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { memoryLimits, type LabRequest } from '../../../../shared/model/request.ts';
import { canWrite } from '../../../../shared/verdict/can-write.ts';
import { getTally } from '../../../../shared/verdict/quorum.ts';
import { findWritingNode } from '../../../../shared/verdict/roles.ts';
import type { RecipeData } from '../../recipes/data/data.ts';
import type { Recipe } from '../../recipes/recipe.ts';

/** The suggested `--memory` value is rounded up to a multiple of this. */
const memoryStepMiB = 128;
/**
 * The factor applied to the memory that a load needs, because that is only an estimate, and the user will go on to work
 * with the data.
 */
const headroomFactor = 1.5;

/** Returns the recipe's support for saving and loading data. @throws LabError 'input/invalid' if it has none */
export function requireDataSupport({ info, data }: Pick<Recipe, 'info' | 'data'>, lab: string): RecipeData {
  if (data !== undefined) return data;
  throw new LabError(
    'input/invalid',
    `${lab} cannot save or load data: its recipe ${info.kind} does not say how ${info.title} does that.`,
    {
      field: 'lab',
      fix: "Use the product's own tools in a node, or take a snapshot of the whole lab.",
    },
  );
}

/**
 * Checks that the recipe supports this kind of load.
 * @throws LabError 'input/invalid' if the request needs something that the recipe cannot do: adding to existing data,
 *   loading several files, or loading a folder
 */
export function refuseUnsupportedLoad(
  recipe: Pick<Recipe, 'info' | 'data'>,
  { lab, inputs, add: addsToExistingData }: DataRequest,
): void {
  const { accepts: supportedLoads } = requireDataSupport(recipe, lab);
  const refusal = (why: string, fix: string) =>
    new LabError('input/invalid', `The recipe ${recipe.info.kind} ${why}. Nothing was changed.`, {
      field: 'file',
      fix,
    });
  if (addsToExistingData && !supportedLoads.includes('add'))
    throw refusal('can only replace all of its data', 'Leave out `--add`.');
  if (inputs.length > 1 && !supportedLoads.includes('several-files'))
    throw refusal('loads one file, which has all of its data', 'Choose one file.');
  const folder = inputs.find(({ isFolder }) => isFolder);
  if (folder !== undefined && !supportedLoads.includes('archives'))
    throw refusal(`loads a file, but ${folder.name} is a folder`, 'Choose the file in it.');
}

/**
 * Refuses a load that would skip some of the file's data.
 * @throws LabError 'input/invalid' listing the errors that lose data, if there are any
 */
export function refuseDataLoss(name: string, { errors, fix }: Pick<DataPreview, 'errors' | 'fix'>): void {
  const losses = errors.filter(({ losesData }) => losesData);
  if (losses.length === 0) return;
  throw new LabError(
    'input/invalid',
    `Reading ${name} gave ${formatDataErrorCount(losses.length, /* losesData */ true)}. Nothing was changed.`,
    {
      field: 'file',
      detail: losses.map(formatDataError).join('\n'),
      fix: `${fix ?? 'Correct the file.'} To load the rest anyway, add \`--ignore-errors\`.`,
    },
  );
}

/**
 * Finds the node that has all writes of a database: the node that accepts writes, or else the only leader. Returns null
 * if there is no such node, e.g. in a split brain.
 */
export function findNodeWithAllWrites(view: LabView, databaseId: string): string | null {
  const database = view.databases.find((one) => one.id === databaseId);
  if (database === undefined) return null;
  // A leader that cannot commit still has the newest data, which is worth saving.
  const { leaders } = getTally(database);
  const onlyLeader = leaders.length === 1 ? (leaders[0] ?? null) : null;
  return findWritingNode(view, database) ?? onlyLeader;
}

/**
 * Like {@link findNodeWithAllWrites}, but throws instead of returning null.
 * @throws LabError 'input/invalid' if no server accepts writes, or several do
 */
export function requireNodeWithAllWrites(view: LabView, databaseId: string): string {
  const node = findNodeWithAllWrites(view, databaseId);
  if (node !== null) return node;
  const lab = view.name;
  const database = view.databases.find((one) => one.id === databaseId);
  const leaders = database === undefined ? [] : getTally(database).leaders;
  const servers = leaders.length > 1 ? 'Several servers' : 'No server';
  throw new LabError(
    'input/invalid',
    `${servers} of ${database?.short ?? lab} ${leaders.length > 1 ? 'accept' : 'accepts'} writes, so it is not known which data is current.`,
    { field: 'lab', fix: buildRepairFirstAdvice(lab) },
  );
}

/**
 * Checks that the lab accepts writes.
 * @throws LabError 'input/invalid' if a write would fail, or would have no effect
 */
export function refuseUnwritable(view: LabView): void {
  const writability = canWrite(view, /* lostNodes */ []);
  if (writability.canWrite) return;
  throw new LabError('input/invalid', `${view.name} cannot load data now. ${writability.why}. Nothing was changed.`, {
    field: 'lab',
    fix: buildRepairFirstAdvice(view.name),
  });
}

/**
 * Checks that the nodes have enough memory to load a file.
 * @param neededMiB the memory that each node needs
 * @throws LabError 'input/invalid', with a sufficient `--memory` value in the fix
 */
export function refuseOversizedLoad(
  file: string,
  neededMiB: number,
  { name, recipe }: Pick<LabRequest, 'name' | 'recipe'>,
  nodes: readonly Pick<LabView['nodes'][number], 'auxiliary' | 'memoryLimitMiB'>[],
): void {
  // An engine reports 0 for a node without a limit.
  const membersWithLimit = nodes.filter(
    ({ auxiliary, memoryLimitMiB }) => auxiliary === undefined && memoryLimitMiB > 0,
  );
  const lowestLimitMiB = Math.min(...membersWithLimit.map(({ memoryLimitMiB }) => memoryLimitMiB));
  if (neededMiB <= lowestLimitMiB) return;
  const suggestedMiB = Math.min(
    memoryLimits.max,
    Math.ceil((neededMiB * headroomFactor) / memoryStepMiB) * memoryStepMiB,
  );
  throw new LabError(
    'input/invalid',
    `${file} needs about ${neededMiB} MiB of memory in each node, and those of ${name} have ${lowestLimitMiB} MiB. Nothing was changed.`,
    {
      field: 'file',
      fix:
        neededMiB > memoryLimits.max
          ? `No lab is large enough: \`--memory\` can be at most ${memoryLimits.max}.`
          : `Deploy a lab with more memory, on Home or with \`quorate deploy ${recipe} --memory ${suggestedMiB}\``,
    },
  );
}

const buildRepairFirstAdvice = (lab: string) => `Repair ${lab} first. Its warnings say what is wrong.`;
