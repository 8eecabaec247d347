import type { DraftRequest, LabRequest } from './request.ts';
import type { ValidationProblem } from '../walkthrough/walkthrough.ts';

/**
 * Size of the largest file that Quorate reads, in bytes. Lab files and preseeds have a few hundred, long ones 20 000.
 */
export const maxUserFileBytes = 128 * 1024;

/** The result of validating a user's file: what kind it is, and everything that is wrong with it. */
export interface CheckedFile {
  /** Null if Quorate does not read such files. */
  readonly kind: 'lab file' | 'preseed' | 'walkthrough' | 'experiment' | null;
  /** In the order of the file. */
  readonly problems: readonly ValidationProblem[];
  /** Parts that may be read differently than the user meant. The file can still be used. */
  readonly warnings?: readonly ValidationProblem[];
  /** What was assumed about the file, e.g. its encoding. */
  readonly notes: readonly string[];
  /** The size of a valid walkthrough or experiment, e.g. `3 steps, 1 command, 2 checks`. */
  readonly size?: string;
  /**
   * The lab that it describes, as far as it can be read. For a file of another program, the most similar lab. Null if
   * there is none.
   */
  readonly lab: (DraftRequest & Pick<LabRequest, 'recipe'>) | null;
}
