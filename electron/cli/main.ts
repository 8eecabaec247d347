import { runCli } from './run-cli.ts';

/**
 * Runs the command line as a process, and sets its exit code. This file is bundled into `dist/cli.cjs`, which
 * `../cli.ts` starts.
 */
const outputClosed = new AbortController();
let hasWriteFailed = false;
for (const stream of [process.stdout, process.stderr])
  stream.on('error', (error: NodeJS.ErrnoException) => {
    // EPIPE means that the reader closed the pipe, as in `quorate events LAB | head -1`, which is not a failure. Any
    // write error stops the command.
    hasWriteFailed ||= error.code !== 'EPIPE';
    outputClosed.abort();
  });

// If the event loop empties before the command has finished, the exit code must not indicate success.
process.exitCode = 1;
void runCli(process.argv.slice(2), outputClosed.signal).then(async (code) => {
  // Output to a pipe may still be buffered.
  await Promise.all([process.stdout, process.stderr].map((stream) => new Promise((done) => stream.write('', done))));
  process.exit(code === 0 && hasWriteFailed ? 1 : code);
});
