import { join } from 'node:path';

/** Absolute path of the folder with package.json. It is the parent folder both of the source (`electron/`) and of the bundle (`dist/`). */
export const packageRoot = join(import.meta.dirname, '..');
