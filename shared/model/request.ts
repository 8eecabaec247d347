import * as v from 'valibot';
import { secretValuesInput, type SecretValues } from './secret-markers.ts';

/**
 * The limits on the number of nodes in a lab. `usualMax` is the maximum of most recipes, and no recipe allows more than
 * `max`.
 */
export const nodeLimits = { min: 1, usualMax: 9, max: 50 } as const;

/** Returns the minimum and maximum number of nodes in a lab of a recipe. */
export const getNodeLimits = (recipe?: {
  readonly maxNodes?: number;
}): { readonly min: number; readonly max: number } => ({
  min: nodeLimits.min,
  max: recipe?.maxNodes ?? nodeLimits.usualMax,
});

/** Memory limit of a node in MiB. */
export const memoryLimits = { unit: 'MiB', min: 128, max: 65536, default: 256 } as const;

/** The definition of a setting. Used for forms, for checking input, and for the JSON Schema of lab files. */
export type Parameter = {
  /** Rarely changed, so forms hide it by default. */
  readonly rare?: true;
} & (
  | {
      readonly key: string;
      readonly title: string;
      readonly help: string;
      readonly type: 'integer';
      readonly default: number;
      readonly min: number;
      readonly max: number;
      readonly unit: string;
    }
  | {
      readonly key: string;
      readonly title: string;
      readonly help: string;
      readonly type: 'choice';
      readonly default: string;
      readonly choices: readonly { readonly value: string; readonly title: string }[];
    }
  | {
      readonly key: string;
      readonly title: string;
      readonly help: string;
      readonly type: 'boolean';
      readonly default: boolean;
    }
  | {
      readonly key: string;
      readonly title: string;
      readonly help: string;
      readonly type: 'text';
      readonly default: string;
      /** Maximum number of characters. */
      readonly max: number;
      /** Whether the text can have several lines, e.g. a preseed. */
      readonly lines?: true;
      /** Whether the text must not be empty. */
      readonly required?: true;
    }
);

export type Setting = string | number | boolean;

/** The product's own parameters, by their names. The values are texts, as the user wrote them. */
export type LabConfig = Readonly<Record<string, string>>;

/** Whether an entry of `packages` is the path of a file, and not the name of a package. */
export const isPackageFile = (entry: string): boolean => /[/\\]|\.deb$/i.test(entry);

/** The complete input of a deploy, with all defaults. The label `io.quorate.spec` has it with markers for secrets. */
export interface LabRequest {
  /** Name of the lab. */
  readonly name: string;
  /** E.g. `ovn-raft`. */
  readonly recipe: string;
  /** Only for a recipe folder: the SHA-256 of the version that the lab uses. */
  readonly recipeVersion?: string;
  /** Number of nodes at the deploy. */
  readonly nodes: number;
  /** The zone of each node at the deploy, in the order of their numbers. Missing if no node was given one. */
  readonly zones?: readonly string[];
  /** Memory limit of each node. */
  readonly memoryMiB: number;
  /** The settings of the recipe. */
  readonly settings: Readonly<Record<string, Setting>>;
  /** What is installed in the node image: the names of Debian's packages, and the absolute paths of `.deb` files. */
  readonly packages?: readonly string[];
  /** The absolute path of a folder with a Dockerfile that is built on the node image. */
  readonly layer?: string;
  /** With `packages` or `layer`: the SHA-256 of their content at the deploy. */
  readonly layerVersion?: string;
  /** The product's own parameters. Missing if there are none. */
  readonly config?: LabConfig;
  /** The absolute paths of the files and folders that are loaded once the lab is healthy. */
  readonly data?: readonly string[];
  /** The engine target, e.g. `podman`. Missing if none was chosen. */
  readonly on?: string;
  /** Set if the nodes on an Incus cluster are virtual machines instead of containers. */
  readonly vm?: true;
  /** The follow-ups: actions to run once the lab is healthy. The nodes record which of them have run. */
  readonly then?: readonly NextAction[];
  /** Only until the deploy is planned: the values that the user has given for the markers in this request. */
  readonly secrets?: SecretValues;
  /** Only in a label: the fields that look like secrets, but are a choice or a default, e.g. `settings.auth`. */
  readonly plainFields?: readonly string[];
  /** Only in a label: what the names of the networks begin with, if leftovers of an earlier lab had the usual names. */
  readonly networkPrefix?: string;
}

/** The keys with which a lab gets the user's own packages, build, parameters and data. */
export type Customisation = Pick<LabRequest, 'packages' | 'layer' | 'config' | 'data'>;

/** Returns those keys of a {@link Customisation} that a request has. */
export const pickCustomisation = ({
  packages,
  layer,
  config,
  data,
}: { readonly [Key in keyof Customisation]?: Customisation[Key] | undefined }): Customisation => ({
  ...(packages && { packages }),
  ...(layer !== undefined && { layer }),
  ...(config && { config }),
  ...(data && { data }),
});

/** The values with which the deploy dialog starts. They may be incomplete or invalid. */
export interface DraftRequest extends Partial<LabRequest> {
  /** The zones of a lab file with errors, in the syntax of `--zones`. */
  readonly zonesText?: string;
}

/** Whether an engine target has both containers and virtual machines, so that `vm` chooses between them. */
export const offersContainersAndVms = (engineTarget: string | undefined): boolean =>
  engineTarget?.startsWith('incus:') === true;

/** Whether the nodes are virtual machines, each with a kernel of its own. */
export const usesVirtualMachines = ({ on, vm }: Pick<LabRequest, 'on' | 'vm'>): boolean => on === 'vm' || vm === true;

/** An action as a lab file lists it under `then`, with its node and all its settings. */
export interface NextAction {
  /** The action, e.g. `max-voters`. */
  readonly do: string;
  /** Its node. Missing if it is for the whole lab. */
  readonly on?: string;
  /** Its settings. */
  readonly with: Readonly<Record<string, Setting>>;
}

/** The values of {@link FollowUp.state}. */
export const followUpStates = ['todo', 'begun', 'done', 'left', 'unknown'] as const;
export type FollowUpState = (typeof followUpStates)[number];

/** An action that runs after a deploy, and its state. */
export interface FollowUp extends NextAction {
  /** The action's title, e.g. `Set cluster.max_voters`. */
  readonly title: string;
  /**
   * Besides `todo` and `done`:
   * - `begun`: the action was interrupted.
   * - `left`: the user has skipped it.
   * - `unknown`: the lab is complete, but its nodes have no record of the action.
   */
  readonly state: FollowUpState;
}

/** Maximum number of actions after a deploy. */
export const maxFollowUpActions = 50;

/**
 * The schema of settings: an object whose values are strings, numbers or booleans. Valibot's own `record` is not used,
 * because it silently drops the keys `constructor`, `prototype` and `__proto__`, which must be refused as unknown
 * settings.
 */
export const settingsInput = v.pipe(
  v.custom<Readonly<Record<string, Setting>>>(
    (value) => typeof value === 'object' && value !== null && !Array.isArray(value),
    'it must be keys with values',
  ),
  v.rawCheck(({ dataset, addIssue }) => {
    if (!dataset.typed) return;
    for (const [key, value] of Object.entries(dataset.value)) {
      if (['string', 'number', 'boolean'].includes(typeof value)) continue;
      const path: [v.IssuePathItem] = [{ type: 'object', origin: 'value', input: dataset.value, key, value }];
      addIssue({ message: 'it must be text, a number, true or false', path });
    }
  }),
);

const textList = v.pipe(v.array(v.string()), v.readonly());

/** The input of a deploy. Only the recipe is required. `readRequest` checks names and limits. */
export const requestInput = v.strictObject({
  /** A name, or the absolute path of a folder. */
  recipe: v.string(),
  /** A specific version of a recipe folder. The folder need not have been added with `quorate recipe add`. */
  recipeVersion: v.optional(v.string()),
  name: v.optional(v.string()),
  nodes: v.optional(v.union([v.number(), v.string()])),
  /** The text of `--zones`, the zone of each node, or the number of nodes by zone. */
  zones: v.optional(v.union([v.string(), textList, settingsInput])),
  memoryMiB: v.optional(v.union([v.number(), v.string()])),
  settings: v.optional(settingsInput),
  packages: v.optional(textList),
  layer: v.optional(v.string()),
  layerVersion: v.optional(v.string()),
  config: v.optional(settingsInput),
  /** The values of the markers in `settings`, `config` and `then`. A lab file cannot have this key. */
  secrets: v.optional(secretValuesInput),
  data: v.optional(textList),
  on: v.optional(v.string()),
  vm: v.optional(v.boolean()),
  then: v.optional(
    v.pipe(
      v.array(v.strictObject({ do: v.string(), on: v.optional(v.string()), with: v.optional(settingsInput) })),
      v.maxLength(maxFollowUpActions),
    ),
  ),
});
export type RequestInput = v.InferOutput<typeof requestInput>;
