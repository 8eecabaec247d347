import type { NodeAction } from '../../../../shared/model/node-action.ts';

/** The keys of an experiment's file, each with its help. The reader and the JSON schema are made from these tables. */
export const fileKeys = {
  experiment: 'The title.',
  description: 'What it shows.',
  steps: 'The schedule. The steps run one after the other while the clients write.',
  seed: 'Instead of `steps`: draws the faults at random. The same seed gives the same schedule.',
  faults: 'With `seed`: how many faults to draw.',
} as const;

/** The steps that change the state of a node, by their keys. */
export const nodeSteps: Readonly<Record<string, NodeAction>> = {
  kill: 'kill',
  stop: 'stop',
  pause: 'pause',
  cut: 'cut',
  start: 'start',
  restart: 'restart',
  resume: 'resume',
  reconnect: 'restore',
};

/** The steps that are one word, each with its help. */
export const plainSteps = {
  heal: 'Puts the links back as they were before the experiment.',
  failover: 'If the leader is lost, promotes the best standby, or waits until the cluster has chosen another leader.',
  recover: 'Ends all faults, and makes an old primary follow the new one.',
} as const;

/** The key that says what a step is, with the other keys that such a step can have. */
export const stepKeys: Readonly<Record<string, readonly string[]>> = {
  wait: [],
  partition: ['on', 'as', 'network'],
  link: ['delay', 'jitter', 'loss', 'rate', 'cut', 'port', 'network', 'oneWay'],
  do: ['on', 'as', 'with'],
  ...Object.fromEntries(Object.keys(nodeSteps).map((key) => [key, ['as']])),
};

/** The factors of the units of times, to milliseconds, and of rates, to kbit/s. */
export const units = {
  time: { ms: 1, s: 1000, min: 60_000 },
  rate: { kbit: 1, mbit: 1000, gbit: 1_000_000 },
} as const;
