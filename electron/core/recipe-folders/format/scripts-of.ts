import type { FileStep, RecipeFile, Script } from './recipe-file.ts';
import type { Path } from '../../../lib/files/shape/tree.ts';
import type { ScriptKind } from './variables.ts';

/** A script of a recipe, and where it is. */
export interface RecipeScript {
  /** Its keys in the file, e.g. `['join', 0, 'run']`. */
  readonly path: Path;
  /** For people, e.g. `join: Add a learner`. */
  readonly title: string;
  readonly text: Script;
  readonly kind: ScriptKind;
  readonly user: string | null;
}

/** The lists of steps that a recipe can have, apart from those of actions. */
export const phases = ['prepare', 'bootstrap', 'join', 'leave', 'forget'] as const;

/** The lists of steps under `upgrade`, `recoverQuorum` and `data`. */
export const operationSteps = ({
  upgrade,
  recoverQuorum,
  data,
}: RecipeFile): readonly { readonly path: Path; readonly steps: readonly FileStep[] }[] => [
  { path: ['upgrade', 'steps'], steps: upgrade?.steps ?? [] },
  { path: ['recoverQuorum', 'steps'], steps: recoverQuorum?.steps ?? [] },
  { path: ['data', 'switch'], steps: data?.switch ?? [] },
];

const canaryScripts = {
  prepare: 'client',
  write: 'write',
  has: 'write',
  list: 'client',
  remove: 'series',
  probe: 'probe',
  probeFollower: 'probe',
  digest: 'node',
} as const;

/** Everything of `recipe.yaml` that runs in nodes. */
export function scriptsOf(recipe: RecipeFile): readonly RecipeScript[] {
  const { services, databases, actions, canary, tests, troubles, upgrade, recoverQuorum, data } = recipe;
  const one = (path: Path, title: string, text: Script | null, rest: Pick<RecipeScript, 'kind' | 'user'>) =>
    text === null ? [] : [{ path, title, text, ...rest }];
  const ofSteps = (path: Path, of: string, steps: readonly FileStep[]) =>
    steps.flatMap(({ title, run, user }, at) =>
      one([...path, at, 'run'], `${of}: ${title}`, run, { kind: 'step', user }),
    );
  return [
    ...services.flatMap(({ name, run, user }) =>
      one(['services', name, 'run'], `service ${name}`, run, { kind: 'node', user }),
    ),
    ...databases.flatMap((database) =>
      (['status', 'kill', 'holdWrites', 'releaseWrites', 'unreplicated', 'empty', 'givenUp'] as const).flatMap((key) =>
        one(['databases', database.id, key], `${key} of ${database.id}`, database[key], {
          kind: 'node',
          user: database.user,
        }),
      ),
    ),
    ...phases.flatMap((phase) => ofSteps([phase], phase, recipe[phase])),
    ...actions.flatMap(({ id, steps }) => ofSteps(['actions', id, 'steps'], `action ${id}`, steps)),
    ...one(['upgrade', 'install'], 'upgrade: install', upgrade?.install ?? null, { kind: 'node', user: null }),
    ...operationSteps(recipe).flatMap(({ path, steps }) => ofSteps(path, String(path[0]), steps)),
    ...one(['recoverQuorum', 'log', 'lastWrite'], 'recoverQuorum: lastWrite', recoverQuorum?.log?.lastWrite ?? null, {
      kind: 'file',
      user: null,
    }),
    ...(['save', 'check', 'prepare', 'load', 'discard'] as const).flatMap((key) =>
      one(['data', key], `data: ${key}`, data?.[key] ?? null, {
        kind: key === 'discard' ? key : 'data',
        user: data?.user ?? null,
      }),
    ),
    ...Object.entries(canaryScripts).flatMap(([key, kind]) =>
      one(['canary', key], `canary: ${key}`, canary?.[key as keyof typeof canaryScripts] ?? null, {
        kind,
        user: canary?.user ?? null,
      }),
    ),
    ...tests.flatMap(({ title, run }, at) =>
      one(['tests', at, 'run'], `test: ${title}`, run, { kind: 'step', user: null }),
    ),
    ...troubles.flatMap((trouble) =>
      (['stage', 'mend'] as const).flatMap((key) =>
        (trouble[key] ?? []).flatMap((move, at) =>
          'run' in move
            ? one(['troubles', trouble.name, key, at, 'run'], `trouble ${trouble.name}: ${key}`, move.run, {
                kind: 'move',
                user: move.user ?? null,
              })
            : [],
        ),
      ),
    ),
  ];
}
