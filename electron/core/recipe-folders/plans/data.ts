import type { RecipeData } from '../../recipes/data/data.ts';
import type { LabContext } from '../../recipes/lab.ts';
import { createScriptedData } from '../../recipes/data/scripted-data.ts';
import { getMainDatabase, type FileData, type RecipeFile } from '../format/recipe-file.ts';
import { buildNodeListVariables } from '../run-script.ts';
import { FileStepPlanner } from './file-steps.ts';
import { getStepMembers } from './members.ts';

/** Implements saving and loading data (`quorate data`) for a recipe folder, with the scripts under its key `data`. */
export function buildFolderRecipeData(
  file: RecipeFile,
  { switch: switchSteps, user, programs: helperPrograms, ...scripts }: FileData,
): RecipeData {
  // Plans the recipe's `switch` steps, which make all members use the loaded data. They are planned once, with the
  // first working member as their node.
  const switchOver = (lab: LabContext) => {
    const members = getStepMembers(file, lab.view);
    return new FileStepPlanner(file, lab).plan({
      idPrefix: 'data',
      steps: switchSteps,
      nodes: members.usableNodes.slice(0, 1),
      members,
    });
  };
  return createScriptedData({
    ...scripts,
    ...(helperPrograms === undefined ? {} : { programs: () => helperPrograms }),
    database: getMainDatabase(file).id,
    ...(user === null ? {} : { asUser: ['as-user', user] }),
    ...(switchSteps.length === 0 ? {} : { planSwitchToStagedData: switchOver }),
    variables: ({ view, subnets }) => buildNodeListVariables(getStepMembers(file, view).allNodes, subnets),
  });
}
