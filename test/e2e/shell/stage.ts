import { fileURLToPath } from 'node:url';
import { pino } from 'pino';
import type { RpcHandlers, TopicHandler } from '../../../electron/lib/rpc/handlers.ts';
import { startWebServer, type WebServer } from '../../../electron/web/web-server.ts';
import type { EngineHealth } from '../../../shared/model/engine.ts';
import { LabError } from '../../../shared/errors.ts';
import type { LabEvent } from '../../../shared/model/event.ts';
import type { LabSummary, LabView } from '../../../shared/model/lab.ts';
import type { NodeState } from '../../../shared/model/node.ts';
import type { RecipeCard } from '../../../shared/model/recipe-card.ts';
import type { TopicName, TopicValue } from '../../../shared/rpc/topics.ts';
import type { RunView, StepState, StepView } from '../../../shared/model/run.ts';
import type { WalkthroughCard, WalkthroughFile } from '../../../shared/walkthrough/walkthrough.ts';
import { cluster } from '../../fakes/shared/replicas.ts';
import { ovsdbRaft } from '../../fakes/shared/traits.ts';

/** The data that the page gets from the real web server. */
export interface Scene {
  readonly engine?: EngineHealth;
  readonly labs?: readonly LabSummary[];
  readonly runs?: readonly RunView[];
  /** Gets the function that sends later states to each subscriber of a run. */
  readonly onRunWatched?: (push: (run: RunView) => void) => void;
  /** The view of any lab, and its events. */
  readonly view?: LabView;
  readonly events?: readonly LabEvent[];
  readonly walkthroughs?: readonly WalkthroughCard[];
  readonly walkthroughFile?: WalkthroughFile;
  readonly results?: TopicValue<'results'>;
  readonly challenge?: TopicValue<'challenge'>;
  readonly imageProgress?: TopicValue<'imageProgress'>;
  readonly notStored?: string;
  readonly damaged?: TopicValue<'damaged'>;
  /** The backend never responds. */
  readonly mute?: true;
  /** Replaces the default responses. */
  readonly calls?: Partial<RpcHandlers['calls']>;
}

export const ready: EngineHealth = {
  state: 'ready',
  engine: 'docker',
  version: '27.3.1',
  apiVersion: '1.47',
  cores: 16,
  memoryMiB: 21_504,
  tried: [],
  message: '',
  fix: '',
};
export const missing: EngineHealth = {
  ...ready,
  state: 'missing',
  engine: null,
  version: null,
  tried: ['/var/run/docker.sock: no such file'],
  message: 'Labs run in containers, so Quorate needs Docker or Podman on this machine.',
  fix: 'sudo systemctl start docker',
};

const databases = [
  { id: 'nb', title: 'OVN Northbound', short: 'OVN NB', ...ovsdbRaft },
  { id: 'sb', title: 'OVN Southbound', short: 'OVN SB', ...ovsdbRaft },
] as const;
const recipe: RecipeCard = {
  kind: 'ovn-raft',
  title: 'OVN on Raft',
  summary: 'Northbound and Southbound as Raft clusters.',
  defaultNodes: 3,
  databases,
  parameters: [],
  console: [],
  privileges: [],
  canResize: true,
  actions: [],
  image: 'ready',
};

/** A lab with one node for each state. */
export function lab(name: string, states: readonly NodeState[], facts: Partial<LabSummary> = {}): LabSummary {
  return {
    name,
    recipe: recipe.kind,
    recipeTitle: recipe.title,
    createdAt: Date.now() - 840_000,
    nodes: states.map((state, index) => ({ name: `node-${index + 1}`, state, cut: false })),
    databases: databases.map((database) => {
      const observed = cluster(
        states.map((state) => (state === 'running' ? 'up' : 'silent')),
        true,
        database,
      );
      const replicas = observed.replicas.map((replica) => ({ ...replica, observedAt: Date.now() - 90_000 }));
      return { ...observed, replicas };
    }),
    state: 'complete',
    runId: null,
    warnings: [],
    ...facts,
  };
}

/** A run with one step for each state. A failed step has an error. */
export function run(state: RunView['state'], states: readonly StepState[], facts: Partial<RunView> = {}): RunView {
  const startedAt = state === 'running' ? Date.now() - 1940 : 1000;
  const steps = states.map((stepState, index): StepView => {
    const failed = stepState === 'failed';
    return {
      id: `step-${index}`,
      title: `Join node-${index + 1}`,
      on: `node-${index + 1}`,
      state: stepState,
      startedAt,
      endedAt: stepState === 'running' || stepState === 'todo' ? null : startedAt + 400,
      note: '',
      commands: [
        {
          on: `node-${index + 1}`,
          line: `join ••••${index}`,
          state: stepState,
          startedAt,
          endedAt: startedAt + 400,
          exitCode: failed ? 1 : null,
          output: failed ? 'Error: no such token\n' : '',
          hasSecret: true,
        },
      ],
      ...(failed ? { error: { code: 'command/failed', message: 'This token was used or has expired.' } } : {}),
    };
  });
  return {
    id: 'run-1',
    lab: 'a',
    kind: 'deploy',
    title: 'Deploy a',
    state,
    startedAt,
    endedAt: null,
    steps,
    made: { containers: 3, networks: 2 },
    ...facts,
  };
}

/** A tab only keeps the compiled script while its address stays the same. */
let usualPort = 0;

/** Starts the real web server with this data. */
export async function setScene(scene: Scene): Promise<WebServer> {
  const server = await serve(scene, usualPort).catch((error: NodeJS.ErrnoException) =>
    error.code === 'EADDRINUSE' ? serve(scene, 0) : Promise.reject(error),
  );
  usualPort ||= server.port;
  return server;
}

function serve(scene: Scene, port: number): Promise<WebServer> {
  const never = () => new Promise<never>(() => undefined);
  const always =
    <N extends TopicName>(value: TopicValue<N> | undefined): TopicHandler<N> =>
    (_input, push, end) => {
      if (scene.mute) return () => undefined;
      if (value === undefined) end({ code: 'input/unknown', message: 'Not known.' });
      else push(value);
      return () => undefined;
    };
  const silent = () => () => undefined;
  const refuse = () => Promise.reject(new LabError('input/unknown', 'The test defines no response to this.'));
  const answers: Partial<RpcHandlers['calls']> = {
    'engine.look': () => Promise.resolve(scene.engine ?? ready),
    'recipe.list': () => Promise.resolve([recipe]),
    'lab.check': (input) =>
      input.name?.includes('_') === true
        ? Promise.reject(
            new LabError('input/invalid', 'No underscores.', {
              field: 'name',
              fix: 'Use `my-lab`.',
              suggestion: 'my-lab',
            }),
          )
        : Promise.resolve({ name: input.name ?? 'a', recipe: input.recipe, nodes: 3, memoryMiB: 256, settings: {} }),
    'terminal.list': () => Promise.resolve([]),
    'image.list': () => Promise.resolve([]),
    'snapshot.list': () => Promise.resolve([]),
    'lab.script': () => Promise.resolve({ script: '#!/bin/sh\nset -eu\ndocker network create a-mgmt\n' }),
    'run.reveal': () => Promise.resolve({ line: 'join swordfish', output: '' }),
    ...scene.calls,
  };
  // All other calls are refused, so that there is a handler for each.
  const calls = new Proxy(answers, {
    get: (target, name) => (scene.mute ? never : (Reflect.get(target, name) ?? refuse)),
    has: () => true,
    getOwnPropertyDescriptor: () => ({ configurable: true, enumerable: true }),
  }) as RpcHandlers['calls'];
  return startWebServer({
    port,
    log: pino({ level: 'silent' }),
    rendererFolder: process.env['QUORATE_PAGE'] ?? fileURLToPath(new URL('../../../dist/renderer', import.meta.url)),
    handlers: {
      calls,
      topics: {
        engine: always<'engine'>(scene.engine ?? ready),
        recipes: silent,
        labRecipe: silent,
        images: always<'images'>({}),
        imageProgress: always<'imageProgress'>(scene.imageProgress ?? {}),
        dataProgress: always<'dataProgress'>(null),
        forwards: always<'forwards'>([]),
        netImage: always<'netImage'>(null),
        labs: always<'labs'>(scene.labs ?? []),
        runs: always<'runs'>((scene.runs ?? []).filter(({ state }) => state === 'running' || state === 'failed')),
        run: (input, push, end) => {
          scene.onRunWatched?.(push);
          return always<'run'>(scene.runs?.find(({ id }) => id === input.runId))(input, push, end);
        },
        lab: (input, push, end) => {
          const isThere = scene.labs?.some(({ name }) => name === input.lab) === true;
          return isThere && scene.view === undefined ? () => undefined : always<'lab'>(scene.view)(input, push, end);
        },
        history: always<'history'>({ entries: [] }),
        notStored: always<'notStored'>(scene.notStored ?? null),
        damaged: always<'damaged'>(scene.damaged ?? []),
        results: always<'results'>(scene.results ?? []),
        experiments: always<'experiments'>([]),
        events: always<'events'>(scene.events ?? []),
        network: silent,
        logs: silent,
        capture: silent,
        writing: always<'writing'>(null),
        terminal: silent,
        walkthroughs: always<'walkthroughs'>(scene.walkthroughs ?? []),
        walkthrough: always<'walkthrough'>(null),
        challenge: always<'challenge'>(scene.challenge ?? null),
        recording: always<'recording'>(null),
        walkthroughFile: always<'walkthroughFile'>(scene.walkthroughFile),
      },
      attachTerminal: () => {
        throw new LabError('input/unknown', 'The test has no terminals.');
      },
    },
  });
}
