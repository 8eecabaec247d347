import { compareNames } from '../../../../shared/text/name-order.ts';
import { shellLine } from '../../../../shared/text/shell-line.ts';
import type { EntityView } from '../../../../shared/model/entity.ts';
import { globalTables, type GlobalTable } from './global-query.ts';
import { textOf, type Row } from './sql-results.ts';

/** The contents of the global database, by table; see `global-query.ts`. */
export type GlobalRows = Readonly<Record<GlobalTable, readonly Row[]>>;

/**
 * LXD's words for the numbers in its tables (lxd/db of LXD 5.0: storage_pools.go, networks.go, instances.go,
 * storage_volumes.go).
 */
const words = {
  state: ['Pending', 'Created', 'Errored'],
  instance: ['container', 'virtual-machine'],
  network: ['bridge', 'macvlan', 'sriov', 'ovn', 'physical'],
  content: ['filesystem', 'block', 'iso'],
} as const;

/** Assigns the results, which are in the order of the statements, to their tables. */
export function globalRows(results: readonly (readonly Row[])[]): GlobalRows {
  return Object.fromEntries(globalTables.map((table, at) => [table, results[at] ?? []])) as GlobalRows;
}

/**
 * Instances, pools, networks, images and volumes, by kind and name.
 * @param statuses of instances by {@link instanceKey}, e.g. `Running`. No table has them.
 * @param client the users' command, e.g. `lxc`
 */
export function readEntities(
  rows: GlobalRows,
  statuses: Readonly<Record<string, string>>,
  client: string,
): readonly EntityView[] {
  const command = (row: Row, ...words: readonly string[]): string => {
    const project = row['project'] ?? 'default';
    return shellLine([client, ...words, ...(project === 'default' ? [] : ['--project', String(project)])]);
  };
  // Members can have different volumes with the same name.
  const target = (row: Row) => (row['node'] === null ? [] : ['--target', textOf(row, 'node')]);
  return [
    ...grouped(rows.instances, instanceKey, (row) => ({
      kind: 'instance',
      command: command(row, 'info', nameOf(row)),
      name: nameIn(row, textOf(row, 'name')),
      state: statuses[instanceKey(row)] ?? null,
      facts: [fact('Type', word('instance', row['type']))],
    })),
    ...grouped(rows.pools, nameOf, (row) => ({
      kind: 'storage pool',
      command: command(row, 'storage', 'show', nameOf(row)),
      name: nameOf(row),
      state: word('state', row['state']),
      facts: [fact('Driver', textOf(row, 'driver'))],
    })),
    ...grouped(rows.networks, instanceKey, (row) => ({
      kind: 'network',
      command: command(row, 'network', 'show', nameOf(row)),
      name: nameIn(row, nameOf(row)),
      state: word('state', row['state']),
      facts: [fact('Type', word('network', row['type']))],
    })),
    ...grouped(rows.images, imageKey, (row) => ({
      kind: 'image',
      command: command(row, 'image', 'info', textOf(row, 'fingerprint').slice(0, 12)),
      name: nameIn(row, textOf(row, 'aliases').split(',').join(', ') || textOf(row, 'fingerprint').slice(0, 12)),
      state: null,
      facts: [
        fact('Fingerprint', textOf(row, 'fingerprint').slice(0, 12)),
        fact('Size', `${(Number(row['size']) / 1e6).toFixed(2)} MB`),
      ],
    })),
    ...grouped(rows.volumes, volumeKey, (row) => ({
      kind: 'custom volume',
      command: command(row, 'storage', 'volume', 'show', textOf(row, 'pool'), nameOf(row), ...target(row)),
      name: nameIn(row, `${textOf(row, 'pool')}/${nameOf(row)}`),
      state: null,
      facts: [fact('Content type', word('content', row['content_type']))],
    })),
  ];
}

/** E.g. `default c1`. Names are unique in a project. */
function instanceKey(row: Row): string {
  return `${textOf(row, 'project')} ${nameOf(row)}`;
}

const imageKey = (row: Row) => `${textOf(row, 'project')} ${textOf(row, 'fingerprint')}`;
const volumeKey = (row: Row) => `${textOf(row, 'pool')} ${instanceKey(row)}`;
const nameOf = (row: Row) => textOf(row, 'name');
const fact = (label: string, value: string) => ({ label, value });

/** Contains the project if it is not the default one. */
function nameIn(row: Row, name: string): string {
  const project = textOf(row, 'project');
  return project === 'default' ? name : `${name} (project ${project})`;
}

function word(kind: keyof typeof words, number: Row[string] | undefined): string {
  return words[kind][Number(number)] ?? String(number);
}

/** Combines the rows with the same key, of which there is one for each member that has the entity. */
function grouped(
  rows: readonly Row[],
  key: (row: Row) => string,
  shape: (row: Row) => Pick<EntityView, 'kind' | 'name' | 'state' | 'facts' | 'command'>,
): readonly EntityView[] {
  const groups = new Map<string, Row[]>();
  for (const row of rows) groups.set(key(row), [...(groups.get(key(row)) ?? []), row]);
  return [...groups.values()]
    .flatMap((group) => {
      const [first] = group;
      if (first === undefined) return [];
      const on = group
        .filter((row) => row['node'] !== null)
        .map((row) => ({
          node: textOf(row, 'node'),
          state: row['node_state'] === undefined ? null : word('state', row['node_state']),
        }))
        .toSorted((a, b) => compareNames(a.node, b.node));
      const view = shape(first);
      return [{ ...view, pending: [view.state, ...on.map(({ state }) => state)].includes('Pending'), on }];
    })
    .toSorted((a, b) => compareNames(a.name, b.name));
}

/**
 * Replaces the names of members by those of their nodes. They differ if the cluster was formed by hand.
 * @param members rows of the table `nodes`
 */
export function onNodes(
  entities: readonly EntityView[],
  members: readonly Row[],
  nodeAt: (address: string) => string | null,
): readonly EntityView[] {
  const nodes = new Map(members.map((row) => [textOf(row, 'name'), nodeAt(textOf(row, 'address'))]));
  return entities.map((entity) => ({
    ...entity,
    on: entity.on.map((place) => ({ ...place, node: nodes.get(place.node) ?? place.node })),
  }));
}

/** Statuses of instances in `GET /1.0/instances?recursion=1&all-projects=true`, by {@link instanceKey}. */
export function readStatuses(metadata: unknown): Readonly<Record<string, string>> {
  const listed: unknown[] = Array.isArray(metadata) ? metadata : [];
  return Object.fromEntries(
    listed.flatMap((value) => {
      if (typeof value !== 'object' || value === null || !('name' in value) || !('status' in value)) return [];
      const project = 'project' in value ? String(value.project) : 'default';
      return [[`${project} ${String(value.name)}`, String(value.status)] as const];
    }),
  );
}
