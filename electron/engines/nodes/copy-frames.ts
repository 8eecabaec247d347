import { encodeFrame } from '../commands/frames.ts';

/**
 * The frame types of the protocol that copies files to and from nodes. Each frame has a type, a number and a content.
 * Tar is not used, because it needs the size of a file in advance, and cannot signal that the copy is complete.
 * Paths are relative to the file or folder being copied, which comes first and has the empty path. A folder precedes
 * its contents. A file's data follows its `F` frame in chunks, which either travel in frames or are uploaded by the
 * engine.
 * - `D`, `F`, `P`: a folder, a file, a named pipe. The number is the mode, and the content is the path.
 * - `L`: a symbolic link. The content is the path, a null byte, and the link's target.
 * - `B`: the content is the file's next chunk.
 * - `Z`: the next chunk is a hole in a sparse file, and the number is its length.
 * - `W` (only to a node): requests a location to which the engine can upload chunks.
 * - `A` (only to a node): appends an uploaded chunk to the file. The content is the chunk's path, and the number is its
 *   length. With length 0, the uploaded chunk is only deleted.
 * - `T` (only from a node, on request): the number is the size that the next file reports.
 * - `N` (only from a node): a note for the user.
 * - `S` (only from a node): a message about something that could not be copied.
 * - `E`: the copy is complete.
 */
export type CopyFrameType = 'D' | 'F' | 'P' | 'L' | 'B' | 'Z' | 'W' | 'A' | 'T' | 'N' | 'S' | 'E';

/** Encodes a frame of the copy protocol. */
export const encodeCopyFrame = (type: CopyFrameType, number = 0, content?: Uint8Array): Buffer =>
  encodeFrame(type, number, content);
