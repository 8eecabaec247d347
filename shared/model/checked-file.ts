import type { LabRequest } from './request.ts';
import type { Problem } from '../walkthrough/walkthrough.ts';

/**
 * Size of the largest file that Quorate reads, in bytes. Lab files and preseeds have a few hundred, long ones 20 000.
 */
export const largestFile = 128 * 1024;

/** What a file of the user is, and everything that is wrong with it. */
export interface CheckedFile {
  /** Null if Quorate does not read such files. */
  readonly kind: 'lab file' | 'preseed' | 'walkthrough' | 'experiment' | null;
  /** In the order of the file. */
  readonly problems: readonly Problem[];
  /** What may not be meant as it is read. The file can be used all the same. */
  readonly warnings?: readonly Problem[];
  /** What was assumed about the file, e.g. its encoding. */
  readonly notes: readonly string[];
  /** Of a walkthrough or an experiment without mistakes, e.g. `3 steps, 1 command, 2 checks`. */
  readonly size?: string;
  /**
   * The lab that it describes, as far as it can be read. For a file of another program, the most similar lab. Null if
   * there is none.
   */
  readonly lab: (Partial<LabRequest> & Pick<LabRequest, 'recipe'>) | null;
}
