import * as v from 'valibot';
import { LabError } from '../../../../shared/errors.ts';
import type { GlobalRows } from './entities.ts';
import { getCellText, type SqlResultRow } from './sql-results.ts';

/** An entry of `lxc warning list`. */
export interface ListedWarning extends WarningType {
  readonly text: string;
  /** The name of the member that has raised it. Empty if it concerns the whole cluster. */
  readonly member: string;
  /** The name of the instance, network or pool that it is about. Empty for any other warning. */
  readonly object: string;
  readonly project: string;
}

const typeSchema = v.object({ uuid: v.string(), type: v.string(), severity: v.string() });

/** The title of a warning, e.g. `Network unavailable`, and its severity: `low`, `moderate` or `high`. */
export type WarningType = Readonly<v.InferOutput<typeof typeSchema>>;

/**
 * Reads the response to `GET /1.0/warnings?recursion=1` of LXD 5.0 and Incus 6.0. It does not say which object a
 * warning is about: Incus 6.0.4 leaves `entity_url` empty.
 * @throws LabError 'source/unreadable'
 */
export function readWarningTypes(metadata: unknown): readonly WarningType[] {
  const list = v.safeParse(v.array(typeSchema), metadata);
  if (!list.success) throw new LabError('source/unreadable', 'The list of warnings has an unknown format.');
  return list.output;
}

/**
 * Selects the new warnings that say something about the cluster. One of low severity that names no instance, network or
 * pool lists what every container lacks, such as KVM or a cgroup controller, or repeats the status of a member.
 */
export const selectListedWarnings = (
  { newWarnings }: Pick<GlobalRows, 'newWarnings'>,
  types: readonly WarningType[],
): readonly ListedWarning[] =>
  newWarnings.flatMap((row) => {
    const type = types.find(({ uuid }) => uuid === row['uuid']);
    const [text = '', member = '', object = '', project = ''] = ['message', 'node', 'object', 'project'].map((column) =>
      getCellText(row, column),
    );
    return type === undefined || (type.severity === 'low' && object === '')
      ? []
      : { ...type, text, member, object, project };
  });

/**
 * Gives networks and pools the state that `show --target` prints on a member that could not start them. The tables keep
 * `Created` there, and only a warning records the failure.
 */
export function withUnavailableObjects(rows: GlobalRows, warnings: readonly ListedWarning[]): GlobalRows {
  const markBy = (warningType: string) => (row: SqlResultRow) => {
    const isUnavailable = warnings.some(
      ({ type, member, object, project }) =>
        type === warningType && object === row['name'] && member === row['node'] && project === (row['project'] ?? ''),
    );
    return isUnavailable ? { ...row, node_state: 'Unavailable' } : row;
  };
  return {
    ...rows,
    networks: rows.networks.map(markBy('Network unavailable')),
    pools: rows.pools.map(markBy('Storage pool unavailable')),
  };
}
