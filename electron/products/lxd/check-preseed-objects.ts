import { formatList } from '../../../shared/text/sentences.ts';
import type { LxdDialect } from './dialect.ts';
import type { PreseedText } from './preseed-text.ts';

/** The settings of a lab that decide whether a preseed (the YAML input of `lxd init --preseed`) can work in it. */
export interface PreseedSettings {
  readonly dialect: LxdDialect;
  /** Whether clients and cluster traffic use separate networks. */
  readonly hasSeparateNetworks: boolean;
  /** Whether the nodes have the privileges to run instances. */
  readonly canRunInstances: boolean;
}

/** Adds a validation error to `preseed` for each storage pool and network that the nodes of a lab cannot create. */
export function checkPreseedPoolsAndNetworks(preseed: PreseedText, settings: PreseedSettings): void {
  for (const index of preseed.listIndexes('storage_pools')) checkPool(preseed, index, settings);
  for (const index of preseed.listIndexes('networks')) checkNetwork(preseed, index);
}

/**
 * Checks one storage pool. The nodes only have the tools for the drivers `dir` and `btrfs`, and only nodes that run
 * instances can mount btrfs.
 */
function checkPool(preseed: PreseedText, index: number, { dialect, canRunInstances }: PreseedSettings): void {
  const path = ['storage_pools', index] as const;
  const driver = preseed.getText(...path, 'driver');
  if (driver === 'btrfs' && canRunInstances) return;
  const configKeys = preseed.yaml.entries(preseed.yaml.find([...path, 'config'])).map(({ key }) => key);
  if (driver !== 'dir') {
    const removalHint =
      configKeys.length === 0 ? '' : `, and remove ${formatList(configKeys.map((key) => `\`${key}\``))}`;
    const instancesHint = driver === 'btrfs' ? ' Or turn on "Run instances" (`--set instances=true`).' : '';
    preseed.addError(
      [...path, 'driver'],
      describeUnsupportedDriver(driver),
      `Write \`driver: dir\`${removalHint}.${instancesHint}`,
    );
    return;
  }
  if (configKeys.includes('size'))
    preseed.addError([...path, 'config', 'size'], 'Pools of the driver `dir` have no size.', 'Remove `size`.');
  const source = preseed.getText(...path, 'config', 'source');
  const hasSource = source !== '';
  if (hasSource && !source.startsWith(dialect.dataFolder))
    preseed.addError([...path, 'config', 'source'], `The nodes have no folder ${source}.`, 'Remove `source`.');
}

function describeUnsupportedDriver(driver: string): string {
  if (driver === '') return 'The pool has no driver.';
  if (driver === 'btrfs') return 'Only nodes that run instances can mount btrfs.';
  return `The nodes do not have the programs for ${driver}.`;
}

/** Checks one network. Only fan networks are rejected. */
function checkNetwork(preseed: PreseedText, index: number): void {
  const path = ['networks', index, 'config'] as const;
  if (preseed.getText(...path, 'bridge.mode') !== 'fan') return;
  const message = 'Fan networks need a kernel and an `ip` command that only Ubuntu has.';
  const fanKeys = preseed.yaml
    .entries(preseed.yaml.find(path))
    .map(({ key }) => key)
    .filter((key) => key.startsWith('fan.'));
  const removalHint = fanKeys.length === 0 ? '' : `, and remove ${formatList(fanKeys.map((key) => `\`${key}\``))}`;
  preseed.addError([...path, 'bridge.mode'], message, `Write \`ipv4.address: auto\` instead${removalHint}.`);
}
