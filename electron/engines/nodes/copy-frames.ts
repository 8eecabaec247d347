import { encodeFrame } from '../commands/frames.ts';

/**
 * The frame types of the protocol that copies files to and from nodes. Each frame has a type, a number and a content.
 * Tar is not used, because it needs the size of a file in advance and cannot signal that the copy is complete. Paths
 * are relative to the item being copied, which comes first and has the empty path. A folder precedes its contents.
 * - `D`, `F`, `P`: a folder, a file, a named pipe. The number is the mode, and the content the path.
 * - `L`: a symbolic link. The content is the path, a null byte, and the link's target.
 * - `B`: the content is the next part of the file.
 * - `Z`: the next part is a hole, and the number is its length.
 * - `W` (only to a node): requests a location where the engine can upload parts of the file.
 * - `A` (only to a node): appends an uploaded part. The content is the part's path, and the number its length. With
 *   length 0, the part is only removed.
 * - `N` (only from a node): a note for the user.
 * - `S` (only from a node): a message about something that could not be copied.
 * - `E`: the copy is complete.
 */
export type CopyFrameType = 'D' | 'F' | 'P' | 'L' | 'B' | 'Z' | 'W' | 'A' | 'N' | 'S' | 'E';

/** Encodes a frame of the copy protocol. */
export const encodeCopyFrame = (type: CopyFrameType, number = 0, content?: Uint8Array): Buffer =>
  encodeFrame(type, number, content);
