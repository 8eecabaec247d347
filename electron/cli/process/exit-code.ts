import type { ErrorCode } from '../../../shared/errors.ts';

/**
 * Returns the exit code of `quorate` for an error: 1 failure, 2 invalid input (nothing was created), 3 no usable
 * engine.
 */
export function getExitCodeForError(code: ErrorCode): 1 | 2 | 3 {
  if (code.startsWith('input/')) return 2;
  return code === 'engine/unreachable' || code === 'engine/denied' ? 3 : 1;
}
