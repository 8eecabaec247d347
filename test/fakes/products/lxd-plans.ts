import { dockerLines } from '../../../electron/engines/docker/lines.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { LabRequest, Setting } from '../../../shared/model/request.ts';
import type { Found, FoundNode } from '../../../electron/engines/found.ts';
import { ledger } from '../../../electron/core/steps/ledger.ts';
import type { Step } from '../../../electron/core/steps/step.ts';
import { readRequest } from '../../../electron/core/requests/request.ts';
import type { LabNow } from '../../../electron/core/recipes/lab.ts';
import type { Recipe } from '../../../electron/core/recipes/recipe.ts';
import { dqlite } from '../shared/traits.ts';

export const subnets = { mgmt: '172.28.0' };
export const both = { ...subnets, api: '172.28.1' };

export function requestFor(recipe: Recipe, settings: Readonly<Record<string, Setting>> = {}, nodes = 3): LabRequest {
  const recipes = new Map([[recipe.info.kind, recipe]]);
  return readRequest({ recipe: recipe.info.kind, name: 'a', nodes, settings }, { recipes, taken: [] });
}

export const node = (name: string, state: FoundNode['state'] = 'running'): FoundNode => ({
  lab: 'a',
  since: 1,
  exitCode: null,
  createdAt: 1,
  memoryMiB: 256,
  labels: {},
  attached: [],
  id: name,
  name: `a-${name}`,
  node: name,
  state,
});
export const found = (...nodes: FoundNode[]): Found => ({ nodes, networks: [], missing: [] });
export const nothing: LabNow = { found: found(), view: null };

export type Kind = 'leader' | 'voter' | 'standby' | 'spare' | 'none';

/** A lab whose nodes say these roles; nodes that are `none` are in no list of members. */
export function presentOf(roles: Readonly<Record<string, Kind>>, silent: readonly string[] = []): LabNow {
  const voting = Object.entries(roles).filter(([, kind]) => kind === 'leader' || kind === 'voter');
  const servers = voting.map(([name]) => ({ id: name, address: name, node: name }));
  const answers = (name: string) => ({ source: '', observedAt: 1, answers: !silent.includes(name) });
  const replicas = Object.entries(roles).map(([name, kind]) => ({
    ...answers(name),
    node: name,
    kind,
    votes: kind === 'leader' || kind === 'voter',
    leads: kind === 'leader',
    servers,
    term: 1,
    serverId: name,
    connections: voting.map(([other]) => `->${other}`),
    leader: voting[0]?.[0] ?? null,
  }));
  const members = Object.entries(roles)
    .filter(([, kind]) => kind !== 'none')
    .map(([name, kind]) => ({
      name,
      source: '',
      observedAt: 1,
      answers: true,
      role: kind === 'standby' ? 'stand-by' : kind,
      status: silent.includes(name) ? 'Offline' : 'Online',
    }));
  const stateOf = (name: string) => (silent.includes(name) ? 'stopped' : 'running');
  const nodes = Object.keys(roles).map((name) => ({ name, state: stateOf(name), cut: false, answers: answers(name) }));
  const databases = [{ id: 'dqlite', short: 'dqlite', ...dqlite, replicas }];
  const view = { name: 'a', nodes, members, databases } as unknown as LabView;
  const states = Object.keys(roles).map((name) => node(name, stateOf(name)));
  return { found: found(...states), view };
}

export const three = { 'node-1': 'leader', 'node-2': 'voter', 'node-3': 'voter' } as const;

export const deploy = (recipe: Recipe, request: LabRequest, present = nothing) =>
  recipe.deploy({ request, subnets: request.settings['separate'] === true ? both : subnets, image: 'tag', ...present });
export const ids = (steps: readonly Step[]) => steps.map(({ id }) => id);
export const typed = (steps: readonly Step[]) =>
  steps
    .filter(({ kind }) => kind === 'commands')
    .flatMap((step) => ledger(step, dockerLines('docker'), 'a').map(({ on, line }) => `${on}: ${line}`));

/** The input of a command in these steps, with `NAME` for captured values. */
export function preseedOf(steps: readonly Step[], id: string): string {
  const step = steps.find((one) => one.id === id);
  const commands = step?.kind === 'commands' ? step.chains.flat() : [];
  const words = commands.find(({ stdin }) => stdin !== undefined)?.stdin ?? [];
  return words.map((word) => (typeof word === 'string' ? word : word.captured.toUpperCase())).join('');
}
