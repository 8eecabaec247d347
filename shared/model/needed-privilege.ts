import { openNetworkKey, openNetworkPrivilege } from './open-network.ts';
import type { Privilege, RecipeInfo } from './recipe.ts';

/** Returns a recipe's description of a need. Even a recipe that is not at hand can have an open network. */
export const findNeededPrivilege = (
  info: Pick<RecipeInfo, 'privileges'> | undefined,
  need: string,
): Privilege | undefined =>
  need === openNetworkKey ? openNetworkPrivilege : info?.privileges.find((privilege) => privilege.need === need);
