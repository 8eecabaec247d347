import type { NodeView } from '../../../shared/model/node.ts';
import type { RecipeCard } from '../../../shared/model/recipe-card.ts';
import type { LabRequest } from '../../../shared/model/request.ts';
import { maskConfig } from '../../lib/secrets/secret-parameters.ts';
import { toPublicRunKind, type RunView } from '../../../shared/model/run.ts';
import type * as Json from '../../../shared/public/index.ts';
import type { Remedy } from '../../../shared/verdict/remedy.ts';

/** Maps a verb to its released name in the public JSON, where `reconnect` is called `restore`. */
export const toReleasedVerb = <Verb extends string>(verb: Verb) =>
  (verb === 'reconnect' ? 'restore' : verb) as Exclude<Verb, 'reconnect'> | 'restore';

/** The public types that have computed keys, by their names. */
export interface TypesWithComputedKeys {
  readonly LabRequest: Json.LabRequest;
  readonly Node: Json.Node;
  readonly ListedNode: Json.ListedNode;
  readonly Recipe: Json.Recipe;
  readonly Remedy: Json.Remedy;
  readonly Run: Json.Run;
}

const aside = ({ auxiliary }: Pick<NodeView, 'auxiliary'>) => auxiliary;

/** The public keys whose name or words differ from the model's. Any other key is copied from the field of its name. */
export const computedKeys = {
  LabRequest: { config: ({ config }: Pick<LabRequest, 'config'>) => config && maskConfig(config) },
  Node: { aside },
  ListedNode: { aside },
  Recipe: {
    asideConsole: ({ auxiliaryConsole }: RecipeCard) => auxiliaryConsole,
    flows: ({ actions }: RecipeCard) => actions,
    warnings: ({ warnings }: RecipeCard) =>
      warnings && Object.fromEntries(Object.entries(warnings).map(([code, { meaning }]) => [code, meaning])),
  },
  Remedy: {
    do: (remedy: Remedy) => (remedy.do === 'action' ? 'flow' : toReleasedVerb(remedy.do)),
    flow: (remedy: Remedy) => ('action' in remedy ? remedy.action : undefined),
  },
  Run: { kind: ({ kind }: RunView) => toPublicRunKind(kind) },
} satisfies Record<keyof TypesWithComputedKeys, object>;
