import { basename, join } from 'node:path';

/** Unit tests run this file in `electron/lib/`. Everywhere else it is part of a bundle in `dist/`. */
const runsFromSource = basename(import.meta.dirname) === 'lib';

/** The absolute path of the folder that contains `package.json`. */
export const packageRoot = join(import.meta.dirname, runsFromSource ? '../..' : '..');
