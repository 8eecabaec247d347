#!/usr/bin/env node
import { join } from 'node:path';
import { codeFile, runScript } from './cli/process/code-cache.ts';

/** Entry of the command line, `quorate`. */
const keep = runScript(join(import.meta.dirname, 'cli.cjs'), codeFile(process.argv.slice(2)));
// A command that failed has compiled only a part of what it needs.
process.once('exit', (code) => code === 0 && keep());
