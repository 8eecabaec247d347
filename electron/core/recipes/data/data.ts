import type { DataContents, DataFeature } from '../../../../shared/model/data.ts';
import type { DataWorkspace, WorkspaceSetup } from '../../../engines/nodes/data-workspace.ts';
import type { ByteChunks } from '../../../engines/nodes/stream-file.ts';
import type { NodeCommand, Operator, Step, StepTaskContext } from '../../steps/step.ts';
import type { DataDescription } from './description.ts';
import type { LabContext } from '../lab.ts';

/** How the contents of a database are saved and loaded in the product's own format. The key `data` of a recipe. */
export interface RecipeData {
  /** The id of the database in the recipe's `info.databases`. */
  readonly database: string;
  readonly accepts: readonly DataFeature[];
  readonly workspace?: WorkspaceSetup;
  /**
   * Reads the contents as they are at one moment, without the rows of test clients.
   * @throws LabError 'command/*' | 'source/unreadable'
   */
  save(server: DataServer): Promise<DataContents & { readonly content: ByteChunks }>;
  /**
   * Checks the user's files in the workspace, and changes nothing that clients see.
   * @throws LabError 'input/invalid' if this lab cannot load them
   */
  check(server: DataServer, input: DataInput): Promise<CheckedData>;
  /**
   * Only for a database whose members first stage the new data, and then all replace their data with it. Returns the
   * steps of that replacement, which can also complete an interrupted load.
   */
  readonly planSwitchToStagedData?: (lab: LabContext) => readonly Step[];
  /** Turns the file in {@link getReplacedDataPath} into a backup, if it has another format. @throws LabError */
  readonly convertReplacedData?: (content: ByteChunks) => Promise<ByteChunks>;
}

/** A workspace (temporary folder) on the server that accepts writes, and the means to run commands there. */
export interface DataServer extends Pick<StepTaskContext, 'signal' | 'note'> {
  readonly lab: LabContext;
  readonly workspace: DataWorkspace;
  readonly operator: Operator;
}

/** The files that the user wants to load. */
export interface DataInput {
  /** The names of the files as one phrase, for messages. */
  readonly fileNamesText: string;
  /** Whether they are loaded on top of the present data. */
  readonly addsToExistingData: boolean;
  /** @throws LabError 'input/invalid' unless each node's memory limit is at least this high */
  readonly requireMemory: (memoryMiB: number) => void;
}

/** The result of checking the user's files with the product's tools. */
export interface CheckedData {
  readonly description: DataDescription;
  /**
   * Plans the load. Called after the user has confirmed, which can be minutes later.
   * @throws LabError 'input/invalid' if the lab can no longer load the files
   */
  plan(context: LoadContext): DataLoad;
}

/** The state of the lab when a load begins, and the services that the backend provides for the load. */
export interface LoadContext {
  readonly lab: LabContext;
  /** The node that accepts writes. */
  readonly writableNode: string;
  /**
   * The file on this computer that backs up the data which the load replaces. It must be written before anything is
   * replaced. Its `id` is for {@link getReplacedDataPath}.
   */
  readonly backupFile: { readonly id: string; write(content: ByteChunks): Promise<void> };
  /** Opens another workspace, which is closed at the end of the load. */
  openWorkspace(node: string): Promise<DataWorkspace>;
  /**
   * Adds findings that were made after the check (errors, notes, what was left out) to the result of the load.
   * @throws LabError 'input/invalid' if the findings show a loss of data, unless the user has chosen to ignore errors
   */
  reportFindings(findings: DataDescription): void;
  /**
   * Stores whether the replacement of the data has begun. If the load fails or is interrupted after that, the database
   * may have either contents, and `quorate finish` has to wait for the replacement, or complete it.
   */
  recordReplacementBegun(hasBegun: boolean): Promise<void>;
}

/**
 * The steps of a load, in this order. There are none for a rollback: clients can write at any time, to the old contents
 * or to the new ones, and loading the backup would erase those writes.
 */
export interface DataLoad {
  /** Steps that change nothing that clients see, so a cancellation may interrupt them. */
  readonly prepare: readonly Step[];
  /**
   * Steps that replace the data atomically. Wherever they stop, even by `kill -9`, the database has either its old
   * contents or all new ones, at the latest after `quorate finish`. A cancellation waits for these steps.
   */
  readonly replace: readonly Step[];
  /** Steps that fail if the product cannot work with the new contents. */
  readonly verify: readonly Step[];
}

/** The timeout of one command that reads or writes all data. */
export const dataTimeoutMs = 2 * 60 * 60_000;

/**
 * Returns the path at which a load leaves the data as it was at the switch, in the node that accepted writes. An empty
 * file says that no client has written since the backup. It is outside the workspace, so that `quorate finish` can
 * still fetch it if Quorate is killed. Each load first removes those of earlier ones.
 */
export const getReplacedDataPath = (backupId: string): string => `/var/tmp/quorate-replaced.${backupId}`;

/** Wraps a load command in a lock, because an earlier load can still be running in the node if Quorate was killed. */
export const withLoadLock = (command: NodeCommand): NodeCommand => ({
  ...command,
  words: ['flock', '--close', '/var/tmp', ...command.words],
});
