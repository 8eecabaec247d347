/** Starts one of the other engines by hand; see README.md. Node 20 cannot load TypeScript, so Vite does. */
import { join } from 'node:path';
import { runnerImport } from 'vite';

await runnerImport(join(import.meta.dirname, 'by-hand.ts'));
