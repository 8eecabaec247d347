const ofNode = ['lab', 'node', 'address'] as const;
const ofClient = [...ofNode, 'addresses', 'members'] as const;

/**
 * The variables that Quorate sets for each kind of script. All scripts also get the recipe's settings. Steps also get
 * the values that earlier steps have saved, and the settings of their action.
 */
export const variablesOf = {
  /** Services, the scripts of a database and the canary's `digest`: the environment of the node. */
  node: ofNode,
  /** Steps, and `run` of a test. */
  step: [...ofClient, 'leader', 'leaderAddress'],
  /** The moves of a trouble. */
  move: [...ofClient, 'leader', 'leaderAddress', 'follower', 'followerAddress', 'other', 'otherAddress'],
  /** The scripts of `data`, apart from `discard`. */
  data: [...ofClient, 'file', 'loadId', 'work', 'add'],
  discard: [...ofNode, 'work'],
  /** `lastWrite`. */
  file: [...ofClient, 'file', 'loadId'],
  /** The canary's `prepare` and `list`. A client has to find the leader itself. */
  client: ofClient,
  /** The canary's `remove`. */
  series: [...ofClient, 'drill'],
  /** The canary's `write` and `has`. */
  write: [...ofClient, 'drill', 'n'],
  /** The canary's `probe`. */
  probe: [...ofClient, 'server'],
} as const;

export type ScriptKind = keyof typeof variablesOf;

/** What stands for a value in `connect`. */
export const connectVariables = ['port', 'lab', 'node'] as const;
