import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../lib/package-root.ts';

let source: string | undefined;

/** Returns the Perl source of `node-listeners`, which prints the sockets on which a program of a node listens. */
export const readListenersProgram = (): string =>
  (source ??= readFileSync(join(packageRoot, 'resources', 'node-programs', 'node-listeners.pl'), 'utf8'));
