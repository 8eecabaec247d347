import type { EntityView } from './entity.ts';

/** Names of the nodes that really have an entity. Leaves out nodes that only the product names. */
export const holdersOf = ({ on }: EntityView): readonly string[] =>
  on.filter(({ absent }) => absent !== true).map(({ node }) => node);
