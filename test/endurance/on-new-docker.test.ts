import { describeOn } from '../other-engines/describe-on.ts';
import { allImages, everyRecipe, runsInstances } from '../other-engines/every-recipe.ts';

await describeOn('docker', allImages, (other) => {
  everyRecipe(other);
  runsInstances();
});
