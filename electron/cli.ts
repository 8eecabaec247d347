#!/usr/bin/env node
import { runCli } from './cli/run-cli.ts';

/** Entry of the command line, `quorate`. */
const unread = new AbortController();
let unwritten = false;
for (const stream of [process.stdout, process.stderr])
  stream.on('error', (error: NodeJS.ErrnoException) => {
    // The reader closed the pipe, as in `quorate events LAB | head -1`, so the command shuts down cleanly.
    unwritten ||= error.code !== 'EPIPE';
    unread.abort();
  });

const code = await runCli(process.argv.slice(2), unread.signal);
// Output to a pipe may still be buffered.
await Promise.all([process.stdout, process.stderr].map((stream) => new Promise((done) => stream.write('', done))));
process.exit(code === 0 && unwritten ? 1 : code);
