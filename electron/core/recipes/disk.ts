import { diskFaultsKey } from '../../../shared/model/disk.ts';
import type { LabRequest, Parameter } from '../../../shared/model/request.ts';
import type { NodeCommand, Step } from '../steps/step.ts';
import { on } from './commands.ts';
import type { Consent } from './losses.ts';
import type { Lab } from './lab.ts';
import type { Leaving } from './lab.ts';

/** Where the servers of a node keep their data. The key `disk` of a recipe. */
export interface Disk {
  readonly parts: readonly DiskPart[];
  /** Why no part has `writtenBy`, without a full stop. */
  readonly whyNotReal?: string;
  /** The guard for what a node stores outside its databases. */
  beforeWipe?(lab: Lab & Leaving, consent: Consent): readonly Step[];
}

/** The data of one server. */
export interface DiskPart {
  readonly folders: readonly string[];
  /** Their owner. Null for root. */
  readonly user: string | null;
  /**
   * The server's program, as a path or on the PATH. Only if it changes these files with `write`, and syncs them with
   * `fsync` or `fdatasync`.
   */
  readonly writtenBy?: string;
}

/** Whether it can have other faults than a wipe. */
export const canFail = (disk: Disk | undefined): boolean =>
  disk?.parts.some(({ writtenBy }) => writtenBy !== undefined) === true;

/** The setting of a deploy. */
export const diskFaultsParameter: Parameter = {
  key: diskFaultsKey,
  title: 'Faults of disks',
  help: 'Lets you make a disk slow, full or failing, and cut the power. Each write of the servers then takes longer.',
  type: 'boolean',
  default: false,
};

export const hasDiskFaults = ({ settings }: Pick<LabRequest, 'settings'>): boolean => settings[diskFaultsKey] === true;

/** Makes each later start of the servers go through `with-faults`. They can be repeated. */
export const installFaults = ({ parts }: Disk, node: string): readonly NodeCommand[] =>
  parts.flatMap(({ writtenBy, folders }) =>
    writtenBy === undefined ? [] : [on(node, 'with-faults', '--install', writtenBy, ...folders)],
  );
