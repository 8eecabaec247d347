const nodeVariables = ['lab', 'node', 'address'] as const;
const clientVariables = [...nodeVariables, 'addresses', 'members'] as const;

/**
 * The environment variables that Quorate sets for each kind of script in a `recipe.yaml`. All scripts also get the
 * recipe's settings. Steps also get the values that earlier steps have saved, and the settings of their action.
 */
export const variablesByScriptKind = {
  /** For services, the scripts of a database and the canary's `digest`, which get only the node's own environment. */
  node: nodeVariables,
  /** For steps, and the `run` script of a test. */
  step: [...clientVariables, 'leader', 'leaderAddress'],
  /** For the fault steps of a trouble. */
  move: [...clientVariables, 'leader', 'leaderAddress', 'follower', 'followerAddress', 'other', 'otherAddress'],
  /** For the scripts under `data`, apart from `discard`. */
  data: [...clientVariables, 'file', 'loadId', 'work', 'add'],
  discard: [...nodeVariables, 'work'],
  /** For `recoverQuorum.log.lastWrite`. */
  file: [...clientVariables, 'file', 'loadId'],
  /** For the canary's `prepare` and `list`. They get no `leader`, because a client has to find the leader by itself. */
  client: clientVariables,
  /** For the canary's `remove`. */
  series: [...clientVariables, 'drill'],
  /** For the canary's `write` and `has`. */
  write: [...clientVariables, 'drill', 'n'],
  /** For the canary's `probe` and `probeFollower`. */
  probe: [...clientVariables, 'server'],
} as const;

/** A kind of script, which determines the variables that it gets. */
export type ScriptKind = keyof typeof variablesByScriptKind;

/** The placeholders that Quorate replaces in the commands under `connect`. */
export const connectVariables = ['port', 'lab', 'node'] as const;
