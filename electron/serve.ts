import { join } from 'node:path';
import { runWithCodeCache } from './cli/process/code-cache.ts';

/** Entry of the web server: `node dist/serve.js [--port N]` is `quorate serve`. */
process.argv.splice(2, 0, 'serve');
runWithCodeCache(join(import.meta.dirname, 'cli.cjs'), /* cachePath */ null);
