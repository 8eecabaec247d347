import { diskFaultsKey } from '../../../shared/model/disk.ts';
import type { LabRequest, Parameter } from '../../../shared/model/request.ts';
import type { NodeCommand, Step } from '../steps/step.ts';
import { nodeCommand } from './commands.ts';
import type { LossConsent } from './losses.ts';
import type { LabContext } from './lab.ts';
import type { RemovalRequest } from './lab.ts';

/** Where the servers of a node keep their data. The key `disk` of a recipe. */
export interface DiskSpec {
  readonly parts: readonly DiskPart[];
  /**
   * Set if no part names its program, so that the disk can only be wiped. Tells the user why it cannot be made slow,
   * full or failing. Without a full stop.
   */
  readonly whyFaultsUnsupported?: string;
  /** Returns guard steps for the data that a node stores outside its databases, to run before its disk is wiped. */
  planWipeGuard?(lab: LabContext & RemovalRequest, consent: LossConsent): readonly Step[];
}

/** The data of one server. */
export interface DiskPart {
  readonly folders: readonly string[];
  /** The user who owns the folders, or null for root. */
  readonly user: string | null;
  /**
   * The server's program, as a path or a name on the PATH. Disk faults are injected into its system calls, so set this
   * only if it changes its files with `write`, and syncs them with `fsync` or `fdatasync`.
   */
  readonly writtenBy?: string;
}

/** Whether the disk supports injected faults (slow, full, failing) in addition to a wipe. */
export const supportsDiskFaults = (disk: DiskSpec | undefined): boolean =>
  disk?.parts.some(({ writtenBy }) => writtenBy !== undefined) === true;

/** The deploy setting that enables disk faults. */
export const diskFaultsParameter: Parameter = {
  key: diskFaultsKey,
  title: 'Faults of disks',
  help: 'Lets you make a disk slow, full or failing, and cut the power. Each write of the servers then takes longer.',
  type: 'boolean',
  default: false,
  rare: true,
};

/** Whether a lab was deployed with the setting that enables disk faults. */
export const areDiskFaultsEnabled = ({ settings }: Pick<LabRequest, 'settings'>): boolean =>
  settings[diskFaultsKey] === true;

/**
 * Returns idempotent commands that make each later start of the servers go through the fault-injecting wrapper
 * `with-faults`.
 */
export const buildDiskFaultInstallCommands = ({ parts }: DiskSpec, node: string): readonly NodeCommand[] =>
  parts.flatMap(({ writtenBy, folders }) =>
    writtenBy === undefined ? [] : [nodeCommand(node, 'with-faults', '--install', writtenBy, ...folders)],
  );
