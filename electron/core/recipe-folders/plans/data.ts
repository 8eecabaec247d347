import type { RecipeData } from '../../recipes/data/data.ts';
import type { Lab } from '../../recipes/lab.ts';
import { scriptedData } from '../../recipes/data/scripted-data.ts';
import { mainDatabase, type FileData, type RecipeFile } from '../format/recipe-file.ts';
import { valuesOfNodes } from '../run-script.ts';
import { FileSteps } from './file-steps.ts';
import { membersIn } from './members.ts';

/** Implements saving and loading data (`quorate data`) for a recipe folder, with the scripts under its key `data`. */
export function dataOf(file: RecipeFile, { switch: steps, user, programs, ...scripts }: FileData): RecipeData {
  const switchOver = (lab: Lab) => {
    const members = membersIn(file, lab.view);
    return new FileSteps(lab).of({ id: 'data', steps, nodes: members.usable.slice(0, 1), members });
  };
  return scriptedData({
    ...scripts,
    ...(programs && { programs: () => programs }),
    database: mainDatabase(file).id,
    ...(user === null ? {} : { asUser: ['as-user', user] }),
    ...(steps.length === 0 ? {} : { switchOver }),
    variables: ({ view, subnets }) => valuesOfNodes(membersIn(file, view).all, subnets),
  });
}
