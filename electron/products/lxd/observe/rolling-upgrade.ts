import { listed, plural } from '../../../../shared/text/sentences.ts';
import { textOf, type Row } from './sql-results.ts';

/** An upgrade of which some members are done. Until the others follow, the upgraded ones serve no requests. */
export interface RollingUpgrade {
  /** Nodes that are upgraded and wait; at least one. */
  readonly waiting: readonly string[];
  /** Nodes that still have the older version; at least one. */
  readonly behind: readonly string[];
  /** E.g. `node-3 waits for the upgrade of node-1 and node-2`. */
  readonly sentence: string;
}

export interface UpgradeFacts {
  /** Nodes whose daemon runs but serves no requests. */
  readonly notServing: readonly string[];
  /** Rows of the table `nodes`, which has the versions of the members; null while unknown. */
  readonly rows: readonly Row[] | null;
  /** Node of the lab that has this address. */
  readonly nodeAt: (address: string) => string | null;
}

/** Null if nobody waits. A daemon waits while another member is older than itself (lxd/db/cluster/open.go). */
export function rollingUpgrade({ notServing, rows, nodeAt }: UpgradeFacts): RollingUpgrade | null {
  const members = (rows ?? []).map((row) => ({
    node: nodeAt(textOf(row, 'address')) ?? textOf(row, 'name'),
    versions: [Number(row['schema']), Number(row['api_extensions'])] as const,
  }));
  const newest = [0, 1].map((at) => Math.max(...members.map(({ versions }) => versions[at] ?? 0)));
  const isNewest = (versions: readonly number[]) => versions.every((version, at) => version === newest[at]);
  const behind = members.filter(({ versions }) => !isNewest(versions)).map(({ node }) => node);
  const waiting = notServing.filter((node) => !behind.includes(node) && members.some((member) => member.node === node));
  if (waiting.length === 0 || behind.length === 0) return null;
  const sentence = `${listed(waiting)} ${plural(waiting.length, 'waits', 'wait')} for the upgrade of ${listed(behind)}`;
  return { waiting, behind, sentence };
}
