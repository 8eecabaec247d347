import { frameOf } from '../commands/frames.ts';

/**
 * The frames of a copy, in both directions. A tar would need the size of a file before it is read, and cannot say that
 * it is complete. A path is relative to what is copied, which comes first and has the empty path. A folder comes before
 * its contents.
 *
 * | type | number | content | |
 * |---|---|---|---|
 * | `D`, `F`, `P` | mode | path | a folder, a file, a named pipe |
 * | `L` | | path, a null byte, its text | a symbolic link |
 * | `B` | | bytes | the next part of the file |
 * | `Z` | length | | the next part is a hole |
 * | `W` | | | only to a node: asks where the engine can put parts of the file |
 * | `A` | length | path | only to a node: the next part is that file. With the length 0 it is only removed |
 * | `N`, `S` | | text | only from a node: a note for the user; something that could not be copied |
 * | `E` | | | the copy is complete |
 */
export type CopyFrameType = 'D' | 'F' | 'P' | 'L' | 'B' | 'Z' | 'W' | 'A' | 'N' | 'S' | 'E';

/** Creates a frame of a copy. */
export const copyFrame = (type: CopyFrameType, number = 0, content?: Uint8Array): Buffer =>
  frameOf(type, number, content);
