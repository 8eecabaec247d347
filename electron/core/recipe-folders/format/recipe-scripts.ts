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
  /** Determines which environment variables the script gets. */
  readonly kind: ScriptKind;
  /** The Unix user that runs the script. Null if the recipe specifies none. */
  readonly user: string | null;
}

/** The keys of `recipe.yaml` that hold the steps of a phase in a node's life cycle. */
export const lifecyclePhases = ['prepare', 'bootstrap', 'join', 'leave', 'forget'] as const;

/** Returns the step lists under `upgrade`, `recoverQuorum` and `data`, each with its path in the file. */
export const listOperationSteps = ({
  upgrade,
  recoverQuorum,
  data,
}: RecipeFile): readonly { readonly path: YamlPath; readonly steps: readonly FileStep[] }[] => [
  { path: ['upgrade', 'steps'], steps: upgrade?.steps ?? [] },
  { path: ['recoverQuorum', 'steps'], steps: recoverQuorum?.steps ?? [] },
  { path: ['data', 'switch'], steps: data?.switch ?? [] },
];

/** The kind of the script under each key of `canary`. */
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
 * Lists every script in a `recipe.yaml`, i.e. all its code that runs in nodes, for validation and for the user's
 * review.
 */
export function listRecipeScripts(recipe: RecipeFile): readonly RecipeScript[] {
  const { services, databases, actions, canary, tests, troubles, upgrade, recoverQuorum, data } = recipe;
  // Returns a list of one script, or an empty list if the recipe does not define it.
  const scriptIfPresent = (
    path: YamlPath,
    title: string,
    text: BashScript | null,
    details: Pick<RecipeScript, 'kind' | 'user'>,
  ) => (text === null ? [] : [{ path, title, text, ...details }]);
  const listStepScripts = (path: YamlPath, titlePrefix: string, steps: readonly FileStep[]) =>
    steps.flatMap(({ title, run, user }, index) =>
      scriptIfPresent([...path, index, 'run'], `${titlePrefix}: ${title}`, run, { kind: 'step', user }),
    );
  return [
    ...services.flatMap(({ name, run, user }) =>
      scriptIfPresent(['services', name, 'run'], `service ${name}`, run, { kind: 'node', user }),
    ),
    ...databases.flatMap((database) =>
      (['status', 'kill', 'holdWrites', 'releaseWrites', 'unreplicated', 'empty', 'givenUp'] as const).flatMap((key) =>
        scriptIfPresent(['databases', database.id, key], `${key} of ${database.id}`, database[key], {
          kind: 'node',
          user: database.user,
        }),
      ),
    ),
    ...lifecyclePhases.flatMap((phase) => listStepScripts([phase], phase, recipe[phase])),
    ...actions.flatMap(({ id, steps }) => listStepScripts(['actions', id, 'steps'], `action ${id}`, steps)),
    ...scriptIfPresent(['upgrade', 'install'], 'upgrade: install', upgrade?.install ?? null, {
      kind: 'node',
      user: null,
    }),
    ...listOperationSteps(recipe).flatMap(({ path, steps }) => listStepScripts(path, String(path[0]), steps)),
    ...scriptIfPresent(
      ['recoverQuorum', 'log', 'lastWrite'],
      'recoverQuorum: lastWrite',
      recoverQuorum?.log?.lastWrite ?? null,
      {
        kind: 'file',
        user: null,
      },
    ),
    ...(['save', 'check', 'prepare', 'load', 'discard'] as const).flatMap((key) =>
      scriptIfPresent(['data', key], `data: ${key}`, data?.[key] ?? null, {
        kind: key === 'discard' ? 'discard' : 'data',
        user: data?.user ?? null,
      }),
    ),
    ...Object.entries(canaryScriptKinds).flatMap(([key, kind]) =>
      scriptIfPresent(['canary', key], `canary: ${key}`, canary?.[key as keyof typeof canaryScriptKinds] ?? null, {
        kind,
        user: canary?.user ?? null,
      }),
    ),
    ...tests.flatMap(({ title, run }, index) =>
      scriptIfPresent(['tests', index, 'run'], `test: ${title}`, run, { kind: 'step', user: null }),
    ),
    // `stage` causes a trouble and `mend` repairs it. Both are lists of fault steps, of which only some have a script.
    ...troubles.flatMap((trouble) =>
      (['stage', 'mend'] as const).flatMap((key) =>
        (trouble[key] ?? []).flatMap((faultStep, index) =>
          'run' in faultStep
            ? scriptIfPresent(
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
