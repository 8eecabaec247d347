import type { Folder } from '../../../nodes/read-folder.ts';

/** Bytes. dqlite appends to files `open-N` of this size, which it allocates up to three at a time (src/uv.h and uv_prepare.c of raft). */
const segment = 8 * 1024 * 1024;

/** Why dqlite cannot add a file to its folder. It logs nothing about that. */
export interface DiskProblem {
  /** E.g. `its disk has no free inodes`. */
  readonly why: string;
  /** What helps, for the folder to follow, e.g. `Delete files on the disk with`. */
  readonly help: string;
  /** It has no segment left to append to. Otherwise it goes on until those are full, or until its daemon starts again. */
  readonly isStopped: boolean;
}

/** Null if there is none. */
export function diskProblem({ names, freeBytes, freeInodes, refusal }: Folder): DiskProblem | null {
  const isStopped = !names.some((name) => name.startsWith('open-'));
  if (refusal !== null)
    return { why: `its database folder is not writable (${refusal})`, help: 'Allow writes to', isStopped };
  if (freeInodes === 0) return { why: 'its disk has no free inodes', help: 'Delete files on the disk with', isStopped };
  if (freeBytes >= segment) return null;
  const why = 'its disk is full (less than 8 MiB free)';
  return { why, help: 'Free at least 32 MiB on the disk with', isStopped };
}
