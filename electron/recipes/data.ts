import type { DataPreview } from '../../shared/model/data.ts';
import type { NodeCommand, Operator, Step } from '../steps/step.ts';
import type { Lab } from './lab.ts';

/** How the contents of a database are saved and loaded in the product's own format. The key `data` of a recipe. */
export interface RecipeData {
  /** Id in `info.databases`. */
  readonly database: string;
  /** Reads the contents as they are at one moment, without the rows of test clients. @throws LabError 'command/*' | 'source/unreadable' */
  save(from: DataServer): Promise<Pick<DataPreview, 'format' | 'has'> & { readonly content: Uint8Array }>;
  /** Changes nothing. @throws LabError 'input/invalid' if this lab cannot load the file */
  planLoad(into: DataServer, file: DataFile): Promise<DataLoad>;
  /** Completes a load that was interrupted after {@link DataServer.noteSwitch}. */
  readonly switchOver?: (lab: Lab) => readonly Step[];
}

/** The server that takes the writes. */
export interface DataServer {
  readonly node: string;
  /** For commands that only read. */
  readonly operator: Operator;
  readonly lab: Lab;
  /** Stores whether the data is being replaced, so that `finish` has to wait for that, or complete it. */
  readonly noteSwitch: (hasBegun: boolean) => Promise<void>;
}

/** A file of the user. */
export interface DataFile {
  /** For messages. */
  readonly name: string;
  readonly content: Buffer;
}

/** What a load would do, and how. */
export interface DataLoad extends Omit<DataPreview, 'database'> {
  /**
   * Wherever they stop, also by `kill -9`, the database has its old contents or all new ones, at the latest after `finish`. A cancel waits for them.
   * @param keep gets the old contents as a file, before anything replaces them
   */
  replace(keep: (earlier: string | Uint8Array) => Promise<void>): readonly Step[];
  /** They fail if the product cannot work with the new contents. */
  readonly confirm: readonly Step[];
  /** Puts the old contents back, if they were replaced. None if it is certain that they were not. @param node the server that takes the writes by then */
  undo(node: string): readonly Step[];
}

/** A command that loads data goes on if Quorate is killed. Made with this, it ends before the next such command in its node begins. */
export const oneLoadAtATime = (command: NodeCommand): NodeCommand => ({
  ...command,
  words: ['flock', '--close', '/var/tmp', ...command.words],
});
