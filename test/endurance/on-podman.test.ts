import { describeOnOtherEngine } from '../other-engines/describe-on.ts';
import { allImages, testEveryRecipe, testNestedInstances } from '../other-engines/every-recipe.ts';

await describeOnOtherEngine('podman', allImages, (other) => {
  testEveryRecipe(other);
  testNestedInstances();
});
