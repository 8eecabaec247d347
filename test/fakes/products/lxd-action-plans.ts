import { dockerLines } from '../../../electron/engines/docker/lines.ts';
import type { ReplicaKind } from '../../../shared/model/database.ts';
import { LabError } from '../../../shared/errors.ts';
import { database, replica } from '../shared/replicas.ts';
import type { EntityView } from '../../../shared/model/entity.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { Setting } from '../../../shared/model/request.ts';
import type { FoundNode } from '../../../electron/engines/found.ts';
import { ledger } from '../../../electron/core/steps/ledger.ts';
import type { Step, StepOf } from '../../../electron/core/steps/step.ts';
import type { ActionRequest } from '../../../electron/core/recipes/lab.ts';
import type { RecipeAction } from '../../../electron/core/recipes/recipe.ts';
import { lxdDialect, type Dialect } from '../../../electron/products/lxd/dialect.ts';
import { upgradeAction } from '../../../electron/core/recipes/upgrade.ts';
import { versionsOf } from '../../../electron/products/lxd/actions/upgrade.ts';
import { lxdActions } from '../../../electron/products/lxd/actions/index.ts';

/** The dqlite role of a node in a sample LXD lab, or `dead` for a voter whose node is stopped. */
export type NodeRole = 'leader' | 'voter' | 'standby' | 'spare' | 'dead';

const domains: Readonly<Record<string, string>> = { 'node-2': 'rack-2', 'node-4': 'rack-2' };
/** Returns the Raft address of the node with this number. */
export const address = (number: number) => `172.28.31.${10 + number}:8443`;

/** Builds the view of an LXD lab whose nodes have these roles, starting with node-1. */
export function viewOf(roles: readonly NodeRole[], entities: readonly EntityView[] | null = []): LabView {
  const votes = (role: NodeRole) => role === 'leader' || role === 'voter' || role === 'dead';
  const leader = roles.indexOf('leader');
  const servers = roles.map((role, i) => ({
    id: String(i + 1),
    address: address(i + 1),
    node: `node-${i + 1}`,
    role: votes(role) ? 'voter' : 'spare',
  }));
  const kindOf = (role: NodeRole): ReplicaKind => (role === 'dead' ? 'gone' : role);
  const replicas = roles.map((role, i) =>
    replica(i + 1, {
      kind: kindOf(role),
      answers: role !== 'dead',
      votes: votes(role),
      leads: role === 'leader',
      serverId: String(i + 1),
      address: address(i + 1),
      servers,
      term: 1,
      leader: leader === -1 ? null : `node-${leader + 1}`,
    }),
  );
  const observed = { source: 'test', observedAt: 1, answers: true };
  return {
    name: 'a',
    nodes: roles.map((role, i) => ({
      name: `node-${i + 1}`,
      state: role === 'dead' ? 'stopped' : 'running',
      cut: false,
      answers: { ...observed, answers: role !== 'dead' },
    })),
    databases: [database(replicas, { id: 'dqlite', title: 'LXD database', short: 'dqlite', protocol: 'dqlite' })],
    members: roles.map((_, i) => ({
      ...observed,
      name: `node-${i + 1}`,
      address: address(i + 1),
      role: '',
      status: 'Online',
      failureDomain: domains[`node-${i + 1}`] ?? 'default',
    })),
    entities: entities === null ? null : { ...observed, entities },
  } as unknown as LabView;
}

/**
 * The inputs of an LXD action's plan that a test overrides. The default is a healthy three-node lab and the action's
 * default settings.
 */
export interface Given {
  readonly roles?: readonly NodeRole[];
  readonly node?: string;
  readonly set?: Readonly<Record<string, Setting>>;
  readonly instances?: boolean;
  readonly view?: LabView;
  readonly dialect?: Dialect;
  readonly upgraded?: readonly string[];
}

/** The roles in a healthy three-node lab. */
export const three: readonly NodeRole[] = ['leader', 'voter', 'voter'];

/** Returns the LXD or Incus action with this id. @throws if there is no such action */
export function actionOf(id: string, dialect: Dialect = lxdDialect): RecipeAction {
  const action = [...lxdActions(dialect), upgradeAction(versionsOf(dialect))].find(({ info }) => info.id === id);
  if (action === undefined) throw new Error(`No action ${id}`);
  return action;
}

/**
 * Validates an action's settings, as for a lab file, and returns its plan.
 * @throws LabError if the action rejects the request
 */
export function plan(id: string, overrides: Given = {}): readonly Step[] {
  const action = actionOf(id, overrides.dialect);
  const roles = overrides.roles ?? three;
  const nodes = roles.map((role, i) => {
    const state = role === 'dead' ? 'stopped' : 'running';
    const labels = { 'io.quorate.volumes': `["a-node-${i + 1}-data"]` };
    return { node: `node-${i + 1}`, name: `a-node-${i + 1}`, id: `${i}`, state, labels } as unknown as FoundNode;
  });
  const settings = Object.fromEntries(action.info.parameters.map(({ key, default: value }) => [key, value]));
  const { kind } = overrides.dialect ?? lxdDialect;
  const lab: ActionRequest = {
    request: {
      name: 'a',
      recipe: kind,
      nodes: 3,
      memoryMiB: 256,
      settings: { instances: overrides.instances === true },
    },
    subnets: { mgmt: '172.28.31' },
    image: `quorate/${kind}:1`,
    nextImage: `quorate/${kind}-next:1`,
    found: { nodes, networks: [], missing: [] },
    view: overrides.view ?? viewOf(roles),
    ...(overrides.upgraded === undefined ? {} : { upgraded: overrides.upgraded }),
    node: overrides.node ?? null,
    settings: { ...settings, ...overrides.set },
  };
  action.check?.(lab);
  return action.plan(lab);
}

/** Lists the command lines of these steps, each prefixed with where it runs, e.g. `node-1: lxc list`. */
export const lines = (steps: readonly Step[]) =>
  steps.flatMap((step) => ledger(step, dockerLines('docker'), 'a').map(({ on, line }) => `${on}: ${line}`));
/** Plans an action and returns its command lines. */
export const typed = (id: string, overrides: Given = {}) => lines(plan(id, overrides));

/** Returns the error with which an action refuses to be planned. Throws if it is planned successfully. */
export function refusal(id: string, overrides: Given = {}): LabError {
  try {
    plan(id, overrides);
  } catch (error) {
    if (error instanceof LabError) return error;
    throw error;
  }
  throw new Error('was planned');
}

/** Returns the first `wait` step of a plan. Throws if there is none. */
export function waitOf(steps: readonly Step[]): StepOf<'wait'> {
  const wait = steps.find((step): step is StepOf<'wait'> => step.kind === 'wait');
  if (wait === undefined) throw new Error('waits for nothing');
  return wait;
}
