import { compareNames } from '../../../../shared/text/name-order.ts';
import { formatShellLine } from '../../../../shared/text/shell-line.ts';
import type { EntityView, EntityFact } from '../../../../shared/model/entity.ts';
import { globalStatementNames, type GlobalStatementName } from './global-query.ts';
import { getCellText, type SqlResultRow } from './sql-results.ts';

/** The contents of the global database, by table; see `global-query.ts`. */
export type GlobalRows = Readonly<Record<GlobalStatementName, readonly SqlResultRow[]>>;

/**
 * LXD's names for the numeric codes in its tables (lxd/db of LXD 5.0: storage_pools.go, networks.go, instances.go,
 * storage_volumes.go).
 */
const codeNames = {
  state: ['Pending', 'Created', 'Errored'],
  instance: ['container', 'virtual-machine'],
  network: ['bridge', 'macvlan', 'sriov', 'ovn', 'physical'],
  content: ['filesystem', 'block', 'iso'],
} as const;

/** Assigns the query results, which are in the order of the statements, to their tables. */
export function groupResultsByTable(results: readonly (readonly SqlResultRow[])[]): GlobalRows {
  return Object.fromEntries(globalStatementNames.map((table, index) => [table, results[index] ?? []])) as GlobalRows;
}

/**
 * Builds the views of the entities in LXD's global database: its instances, pools, networks, images and volumes. They
 * are sorted by kind and name, and each has the command that shows it to a user.
 * @param statuses the statuses of instances, e.g. `Running`, by {@link getQualifiedName}. The tables do not have them.
 * @param clientCommand e.g. `lxc`
 */
export function buildLxdEntities(
  rows: GlobalRows,
  statuses: Readonly<Record<string, string>>,
  clientCommand: string,
): readonly EntityView[] {
  const formatShowCommand = (row: SqlResultRow, ...args: readonly string[]): string => {
    const project = row['project'] ?? 'default';
    return formatShellLine([clientCommand, ...args, ...(project === 'default' ? [] : ['--project', String(project)])]);
  };
  // A volume's command needs `--target`, because members can have different volumes with the same name.
  const getTargetArgs = (row: SqlResultRow) => (row['node'] === null ? [] : ['--target', getCellText(row, 'node')]);
  return [
    ...groupIntoEntities(rows.instances, getQualifiedName, (row) => ({
      kind: 'instance',
      command: formatShowCommand(row, 'info', getName(row)),
      name: appendProject(row, getCellText(row, 'name')),
      state: statuses[getQualifiedName(row)] ?? null,
      facts: [
        fact('Type', getCodeName('instance', row['type'])),
        ...identify('UUID', row['uuid'], {
          name: getName(row),
          project: getCellText(row, 'project'),
          interfaces: String(row['interfaces'] ?? ''),
        }),
      ],
    })),
    ...groupIntoEntities(rows.pools, getName, (row) => ({
      kind: 'storage pool',
      command: formatShowCommand(row, 'storage', 'show', getName(row)),
      name: getName(row),
      state: getCodeName('state', row['state']),
      facts: [fact('Driver', getCellText(row, 'driver'))],
    })),
    ...groupIntoEntities(rows.networks, getQualifiedName, (row) => ({
      kind: 'network',
      command: formatShowCommand(row, 'network', 'show', getName(row)),
      name: appendProject(row, getName(row)),
      state: getCodeName('state', row['state']),
      facts: [
        fact('Type', getCodeName('network', row['type'])),
        ...identify('ID', row['id'], { type: getCodeName('network', row['type']) }),
      ],
    })),
    ...groupIntoEntities(rows.images, getImageKey, (row) => ({
      kind: 'image',
      command: formatShowCommand(row, 'image', 'info', getShortFingerprint(row)),
      // An image without aliases is named by its fingerprint.
      name: appendProject(row, getCellText(row, 'aliases').split(',').join(', ') || getShortFingerprint(row)),
      state: null,
      facts: [
        fact('Fingerprint', getShortFingerprint(row)),
        fact('Size', `${(Number(row['size']) / 1e6).toFixed(2)} MB`),
      ],
    })),
    ...groupIntoEntities(rows.volumes, getVolumeKey, (row) => ({
      kind: 'custom volume',
      command: formatShowCommand(
        row,
        'storage',
        'volume',
        'show',
        getCellText(row, 'pool'),
        getName(row),
        ...getTargetArgs(row),
      ),
      name: appendProject(row, `${getCellText(row, 'pool')}/${getName(row)}`),
      state: null,
      facts: [fact('Content type', getCodeName('content', row['content_type']))],
    })),
  ];
}

/**
 * Returns the name of an instance or a network with its project, e.g. `default c1`. Names are only unique within a
 * project.
 */
function getQualifiedName(row: SqlResultRow): string {
  return `${getCellText(row, 'project')} ${getName(row)}`;
}

const getImageKey = (row: SqlResultRow) => `${getCellText(row, 'project')} ${getCellText(row, 'fingerprint')}`;
const getVolumeKey = (row: SqlResultRow) => `${getCellText(row, 'pool')} ${getQualifiedName(row)}`;
const getName = (row: SqlResultRow) => getCellText(row, 'name');
const getShortFingerprint = (row: SqlResultRow) => getCellText(row, 'fingerprint').slice(0, 12);
const fact = (label: string, value: string) => ({ label, value });

/** Returns the fact by which other programs name an entity, such as OVN's rows. Empty if the row has no such value. */
const identify = (
  label: string,
  value: SqlResultRow[string] | undefined,
  parts: Readonly<Record<string, string>>,
): readonly EntityFact[] => (value == null ? [] : [{ id: 'identifier', label, value: String(value), parts }]);

/** Appends the project to a name, unless it is the default project. */
function appendProject(row: SqlResultRow, name: string): string {
  const project = getCellText(row, 'project');
  return project === 'default' ? name : `${name} (project ${project})`;
}

/** Returns LXD's name for a numeric code, or the number as text if the code is unknown. */
function getCodeName(kind: keyof typeof codeNames, code: SqlResultRow[string] | undefined): string {
  return codeNames[kind][Number(code)] ?? String(code);
}

/**
 * Combines the rows with the same key into one entity. There is one row for each member that has the entity, with the
 * member's name in the column `node` and its state there in `node_state`. These rows become the entity's locations
 * (`on`).
 */
function groupIntoEntities(
  rows: readonly SqlResultRow[],
  getKey: (row: SqlResultRow) => string,
  describeEntity: (row: SqlResultRow) => Pick<EntityView, 'kind' | 'name' | 'state' | 'facts' | 'command'>,
): readonly EntityView[] {
  const groups = new Map<string, SqlResultRow[]>();
  for (const row of rows) groups.set(getKey(row), [...(groups.get(getKey(row)) ?? []), row]);
  return [...groups.values()]
    .flatMap((group) => {
      const [firstRow] = group;
      if (firstRow === undefined) return [];
      const locations = group
        .filter((row) => row['node'] !== null)
        .map((row) => ({
          node: getCellText(row, 'node'),
          state: row['node_state'] === undefined ? null : getCodeName('state', row['node_state']),
        }))
        .toSorted((a, b) => compareNames(a.node, b.node));
      const view = describeEntity(firstRow);
      const isPendingAnywhere = [view.state, ...locations.map(({ state }) => state)].includes('Pending');
      return [{ ...view, pending: isPendingAnywhere, on: locations }];
    })
    .toSorted((a, b) => compareNames(a.name, b.name));
}

/**
 * Replaces the member names in the entities by the names of their nodes. They differ if the cluster was formed by hand.
 * @param members the rows of the table `nodes`
 */
export function mapEntitiesToNodes(
  entities: readonly EntityView[],
  members: readonly SqlResultRow[],
  findNodeByAddress: (address: string) => string | null,
): readonly EntityView[] {
  const nodeByMemberName = new Map(
    members.map((row) => [getCellText(row, 'name'), findNodeByAddress(getCellText(row, 'address'))]),
  );
  return entities.map((entity) => ({
    ...entity,
    on: entity.on.map((location) => ({ ...location, node: nodeByMemberName.get(location.node) ?? location.node })),
  }));
}

/**
 * Extracts the statuses of instances from the response to `GET /1.0/instances?recursion=1&all-projects=true`, by
 * {@link getQualifiedName}.
 */
export function readInstanceStatuses(metadata: unknown): Readonly<Record<string, string>> {
  const instances: unknown[] = Array.isArray(metadata) ? metadata : [];
  return Object.fromEntries(
    instances.flatMap((value) => {
      if (typeof value !== 'object' || value === null || !('name' in value) || !('status' in value)) return [];
      const project = 'project' in value ? String(value.project) : 'default';
      return [[`${project} ${String(value.name)}`, String(value.status)] as const];
    }),
  );
}
