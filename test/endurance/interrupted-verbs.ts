import { join } from 'node:path';
import { createFolder, fromBase } from '../fakes/layers.ts';

/** The lab of a scenario, which is healthy at first. */
export interface ScenarioLab {
  readonly name: string;
  readonly recipe: string;
  readonly nodes: number;
  readonly leader: string;
  readonly follower: string;
  /** The arguments that have deployed it. */
  readonly deploy: readonly string[];
  /** An empty folder. */
  readonly folder: string;
}

type Commands = (lab: ScenarioLab) => readonly (readonly string[])[];

/** One use of a verb. Unless a field says otherwise, every acknowledged write must outlast it. */
export interface Scenario {
  /** Tells the scenarios of one verb apart. */
  readonly title?: string;
  /** By default, it applies to all. */
  readonly recipes?: readonly string[];
  /** More arguments for the deploy of its lab. */
  readonly deployWith?: readonly string[];
  readonly before?: Commands;
  /** The command that is interrupted. */
  readonly run: (lab: ScenarioLab) => readonly string[];
  /** About how many steps it has, for a command that reports no total. With 0, it reports no steps. */
  readonly steps?: number;
  /** Ends the fault that the user has injected, before `finish` runs. */
  readonly after?: Commands;
  /**
   * What the user has agreed to lose if the command takes effect: the writes between `before` and its end, or the lab.
   */
  readonly replaces?: 'writes' | 'lab';
  /** Set if it can never take effect. */
  readonly mustFail?: true;
}

/** The recipes in which the verbs are interrupted, with the size of their labs. */
export const nodesByRecipe = { postgres: 2, etcd: 3, microovn: 3 } as const;

const onFollower =
  (verb: string, ...options: string[]) =>
  ({ name, follower }: ScenarioLab) => [...verb.split(' '), name, follower, ...options];
const onLab =
  (verb: string, ...options: string[]) =>
  ({ name }: ScenarioLab) => [...verb.split(' '), name, ...options];
const action =
  (id: string, node: 'leader' | 'follower' | null, ...options: string[]) =>
  (lab: ScenarioLab) => ['do', lab.name, id, ...(node === null ? [] : [lab[node]]), '--yes', ...options];
const only =
  (...commands: readonly Scenario['run'][]): Commands =>
  (lab) =>
    commands.map((command) => command(lab));
const stopService = (service: string) => onFollower('exec', '--', 'systemctl', 'stop', service);

/** A fault, and the command that ends it. Each is interrupted once. */
const inject = (run: Scenario['run'], end: Scenario['run']): Scenario[] => [{ run, steps: 0, after: only(end) }];
const end = (fault: Scenario['run'], run: Scenario['run']): Scenario[] => [
  { before: only(fault), run, steps: 0, after: only(run) },
];

const takeSnapshot = onLab('snapshot take', 'saved');
const saveData = ({ name, folder }: ScenarioLab) => ['data', 'save', name, join(folder, 'saved')];
const loadSavedData: Scenario = {
  before: only(saveData),
  run: ({ name, folder }) => ['data', 'load', name, join(folder, 'saved'), '--yes'],
  replaces: 'writes',
};
const partition = ({ name, follower }: ScenarioLab) => ['partition', name, '--isolate', follower];
const createLayer = () => createFolder({ Dockerfile: `${fromBase}COPY Dockerfile /opt/\n` });

const readOnly = 'It changes no lab.';
const ownCommands = "It only runs the user's own commands, or copies their files.";
const ownLab = 'It deploys a lab of its own, and then runs the other verbs.';

/**
 * For each verb of the command line, and each action of the recipes as `do ACTION`, its scenarios or the reason why it
 * has none. `test/architecture/interrupted-verbs.test.ts` checks that none is missing.
 */
export const scenariosByVerb: Readonly<Record<string, readonly Scenario[] | string>> = {
  deploy: [
    { title: '--replace', run: ({ deploy }) => [...deploy, '--replace', '--yes'], steps: 14, replaces: 'lab' },
    {
      title: '--replace with a typo',
      recipes: ['postgres'],
      run: ({ deploy }) => [...deploy, '--replace', '--yes', '--config', 'work_mem=32XB'],
      steps: 9,
      replaces: 'lab',
      mustFail: true,
    },
  ],
  finish: 'It runs in every scenario, and its first attempt is interrupted too.',
  destroy: 'Its purpose is to erase everything. The kill tests check that nothing is left.',
  apply: [
    {
      run: ({ name, recipe, nodes }) => {
        const folder = createFolder({ 'lab.yaml': `recipe: ${recipe}\nname: ${name}\nnodes: ${nodes + 1}\n` });
        return ['apply', join(folder, 'lab.yaml'), '--yes'];
      },
    },
  ],
  'snapshot take': [{ run: takeSnapshot }],
  'snapshot restore': [
    { before: only(takeSnapshot), run: onLab('snapshot restore', 'saved', '--yes'), replaces: 'writes' },
  ],
  'snapshot remove': [{ before: only(takeSnapshot), run: onLab('snapshot remove', 'saved', '--yes'), steps: 0 }],
  'member add': [{ run: onLab('member add') }],
  'member remove': [{ run: onFollower('member remove', '--yes') }],
  'member replace': [{ run: onFollower('member replace', '--yes'), steps: 12 }],
  'data load': [
    { ...loadSavedData, recipes: ['postgres'], steps: 3 },
    { ...loadSavedData, recipes: ['etcd'], steps: 8 },
    { ...loadSavedData, recipes: ['microovn'], steps: 2 },
    {
      title: '--add',
      recipes: ['postgres'],
      run: ({ name }) => {
        const folder = createFolder({ 'more.sql': `\\connect postgres\nCREATE TABLE more${Date.now()} ();\n` });
        return ['data', 'load', name, join(folder, 'more.sql'), '--add', '--yes'];
      },
      steps: 3,
    },
  ],
  'data save': [{ run: saveData, steps: 0 }],

  do: 'Each action has its own entry.',
  'do upgrade': [
    { title: 'to a layer', run: (lab) => action('upgrade', null, '--set', `layer=${createLayer()}`)(lab), steps: 16 },
    {
      title: 'to the next version',
      recipes: ['etcd'],
      deployWith: ['--set', 'version=previous'],
      run: action('upgrade', null),
    },
  ],
  'do recover-quorum': [
    {
      recipes: ['etcd', 'microovn'],
      before: ({ name, leader }) =>
        ['node-1', 'node-2', 'node-3'].filter((node) => node !== leader).map((node) => ['kill', name, node]),
      run: action('recover-quorum', 'leader'),
    },
  ],
  'do promote': [{ recipes: ['postgres'], run: action('promote', 'follower') }],
  'do rejoin': [
    { recipes: ['postgres'], before: only(action('promote', 'follower')), run: action('rejoin', 'leader') },
  ],
  'do synchronous': [
    {
      recipes: ['postgres'],
      run: action('synchronous', null),
      after: only(action('synchronous', null, '--set', 'on=false')),
    },
  ],
  'do replay': [
    {
      recipes: ['postgres'],
      run: action('replay', 'follower'),
      after: only(action('replay', 'follower', '--set', 'paused=false')),
    },
  ],
  'do start-server': [
    { recipes: ['postgres'], before: only(stopService('postgresql')), run: action('start-server', 'follower') },
  ],
  'do start-services': [
    { recipes: ['etcd'], before: only(stopService('etcd')), run: action('start-services', 'follower') },
  ],
  'do move-leader': [{ recipes: ['etcd'], run: action('move-leader', 'follower') }],
  'do fill': [{ recipes: ['etcd'], run: action('fill', null), after: only(action('free-space', null)) }],
  'do free-space': [{ recipes: ['etcd'], run: action('free-space', null) }],
  'do add-workload': [
    { recipes: ['microovn'], run: action('add-workload', 'follower', '--set', 'switch=ls0', '--set', 'name=extra') },
  ],
  'do restore-chassis': [{ recipes: ['microovn'], run: action('restore-chassis', 'follower') }],

  kill: inject(onFollower('kill'), onLab('start')),
  stop: inject(onFollower('stop'), onLab('start')),
  restart: inject(onFollower('restart'), onLab('start')),
  pause: inject(onFollower('pause'), onLab('resume')),
  cut: inject(onFollower('cut'), onLab('reconnect')),
  disk: inject(onFollower('disk', '--slow', '50ms'), onLab('heal')).map((scenario) => ({
    ...scenario,
    deployWith: ['--set', 'diskFaults=true'],
  })),
  link: inject(({ name, leader, follower }) => ['link', name, leader, follower, '--delay', '20'], onLab('heal')),
  partition: inject(partition, onLab('heal')),
  start: end(onFollower('stop'), onLab('start')),
  resume: end(onFollower('pause'), onLab('resume')),
  reconnect: end(onFollower('cut'), onLab('reconnect')),
  heal: end(partition, onLab('heal')),
  repair: [{ before: only(onFollower('kill')), run: onLab('repair', '--yes'), steps: 0 }],
  drill: [{ run: onLab('drill', '--restore'), steps: 7 }],
  prove: [{ run: onLab('prove', '--yes'), steps: 12 }],
  experiment: [{ run: onLab('experiment', 'split-brain', '--yes'), steps: 6 }],
  run: 'With `--during` it runs an experiment. Otherwise it only adds a client node, which has no data.',

  ...Object.fromEntries(['shell', 'exec', 'cp', 'walkthrough record'].map((verb) => [verb, ownCommands])),
  ...Object.fromEntries(
    ['recipe test', 'walkthrough start', 'walkthrough run', 'challenge', 'challenge check', 'challenge give-up'].map(
      (verb) => [verb, ownLab],
    ),
  ),
  serve: 'It offers the same runs as the other verbs.',
  ...Object.fromEntries(
    `recipes,list,inspect,wait,snapshot list,forward,logs,events,capture,trace,graph,report,recipe new,recipe show,
     recipe add,recipe remove,walkthrough list,walkthrough validate,walkthrough import,challenge hint,validate,export,
     script,files,doctor,remote add,remote list,remote remove,completion,__complete`
      .split(/,\s*/)
      .map((verb) => [verb, readOnly]),
  ),
};
