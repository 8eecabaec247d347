import type { FileStep, RecipeFile, BashScript } from './recipe-file.ts';
import type { YamlPath } from '../../../lib/files/shape/tree.ts';
import type { ScriptKind } from './variables.ts';

/** A script of a recipe, with its location in `recipe.yaml`. */
export interface RecipeScript {
  /** The path of keys to the script in the file, e.g. `['join', 0, 'run']`. */
  readonly path: YamlPath;
  /** A label for the user, e.g. `join: Add a learner`. */
  readonly title: string;
  readonly text: BashScript;
  readonly kind: ScriptKind;
  readonly user: string | null;
}

/** The keys of `recipe.yaml` that hold the steps of a phase in a node's life cycle. */
export const lifecyclePhases = ['prepare', 'bootstrap', 'join', 'leave', 'forget'] as const;

/** Lists the steps under `upgrade`, `recoverQuorum` and `data`, each list with its path in the file. */
export const listOperationSteps = ({
  upgrade,
  recoverQuorum,
  data,
}: RecipeFile): readonly { readonly path: YamlPath; readonly steps: readonly FileStep[] }[] => [
  { path: ['upgrade', 'steps'], steps: upgrade?.steps ?? [] },
  { path: ['recoverQuorum', 'steps'], steps: recoverQuorum?.steps ?? [] },
  { path: ['data', 'switch'], steps: data?.switch ?? [] },
];

/** The kind of each script of the canary. A script's kind determines the environment variables that it gets. */
const canaryScriptKinds = {
  prepare: 'client',
  write: 'write',
  has: 'write',
  list: 'client',
  remove: 'series',
  probe: 'probe',
  probeFollower: 'probe',
  digest: 'node',
} as const;

/**
 * Lists every script in a `recipe.yaml`, i.e. all the code in it that runs in nodes, for validation and for the user's
 * review. The result has one group of entries for each top-level key that can hold scripts. A script's `kind`
 * determines the environment variables that it gets.
 */
export function listRecipeScripts(recipe: RecipeFile): readonly RecipeScript[] {
  const { services, databases, actions, canary, tests, troubles, upgrade, recoverQuorum, data } = recipe;
  // Returns a list with the entry for a script, or an empty list if the recipe does not have that script.
  const entryIfPresent = (
    path: YamlPath,
    title: string,
    text: BashScript | null,
    details: Pick<RecipeScript, 'kind' | 'user'>,
  ) => (text === null ? [] : [{ path, title, text, ...details }]);
  const stepEntries = (path: YamlPath, titlePrefix: string, steps: readonly FileStep[]) =>
    steps.flatMap(({ title, run, user }, index) =>
      entryIfPresent([...path, index, 'run'], `${titlePrefix}: ${title}`, run, { kind: 'step', user }),
    );
  return [
    ...services.flatMap(({ name, run, user }) =>
      entryIfPresent(['services', name, 'run'], `service ${name}`, run, { kind: 'node', user }),
    ),
    ...databases.flatMap((database) =>
      (['status', 'kill', 'holdWrites', 'releaseWrites', 'unreplicated', 'empty', 'givenUp'] as const).flatMap((key) =>
        entryIfPresent(['databases', database.id, key], `${key} of ${database.id}`, database[key], {
          kind: 'node',
          user: database.user,
        }),
      ),
    ),
    ...lifecyclePhases.flatMap((phase) => stepEntries([phase], phase, recipe[phase])),
    ...actions.flatMap(({ id, steps }) => stepEntries(['actions', id, 'steps'], `action ${id}`, steps)),
    ...entryIfPresent(['upgrade', 'install'], 'upgrade: install', upgrade?.install ?? null, {
      kind: 'node',
      user: null,
    }),
    ...listOperationSteps(recipe).flatMap(({ path, steps }) => stepEntries(path, String(path[0]), steps)),
    ...entryIfPresent(
      ['recoverQuorum', 'log', 'lastWrite'],
      'recoverQuorum: lastWrite',
      recoverQuorum?.log?.lastWrite ?? null,
      {
        kind: 'file',
        user: null,
      },
    ),
    ...(['save', 'check', 'prepare', 'load', 'discard'] as const).flatMap((key) =>
      entryIfPresent(['data', key], `data: ${key}`, data?.[key] ?? null, {
        kind: key === 'discard' ? key : 'data',
        user: data?.user ?? null,
      }),
    ),
    ...Object.entries(canaryScriptKinds).flatMap(([key, kind]) =>
      entryIfPresent(['canary', key], `canary: ${key}`, canary?.[key as keyof typeof canaryScriptKinds] ?? null, {
        kind,
        user: canary?.user ?? null,
      }),
    ),
    ...tests.flatMap(({ title, run }, index) =>
      entryIfPresent(['tests', index, 'run'], `test: ${title}`, run, { kind: 'step', user: null }),
    ),
    // `stage` causes a trouble and `mend` repairs it. Both are lists of fault steps, whose scripts have the kind
    // `move`.
    ...troubles.flatMap((trouble) =>
      (['stage', 'mend'] as const).flatMap((key) =>
        (trouble[key] ?? []).flatMap((faultStep, index) =>
          'run' in faultStep
            ? entryIfPresent(
                ['troubles', trouble.name, key, index, 'run'],
                `trouble ${trouble.name}: ${key}`,
                faultStep.run,
                {
                  kind: 'move',
                  user: faultStep.user ?? null,
                },
              )
            : [],
        ),
      ),
    ),
  ];
}
