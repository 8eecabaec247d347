#!/usr/bin/env node
import { join } from 'node:path';
import { getCodeCachePath, runWithCodeCache } from './cli/process/code-cache.ts';
import { checkNodeForCommand } from './lib/node-version.mjs';

checkNodeForCommand();

/**
 * The entry point of the `quorate` command. Runs the bundled command line, `cli.cjs`, with V8's code cache for these
 * arguments.
 */
const saveCodeCache = runWithCodeCache(join(import.meta.dirname, 'cli.cjs'), getCodeCachePath(process.argv.slice(2)));
// Save the code cache only on success: a command that failed has compiled only part of the code that it needs.
process.once('exit', (code) => code === 0 && saveCodeCache());
