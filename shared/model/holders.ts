import type { EntityView } from './entity.ts';

/** Lists the nodes that really have an entity. Leaves out nodes that the product names, but on which it is absent. */
export const listEntityHolders = ({ on: placements }: EntityView): readonly string[] =>
  placements.filter(({ absent }) => absent !== true).map(({ node }) => node);
