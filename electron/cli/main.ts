import { runCli } from './run-cli.ts';

/** The command line as a process. It is bundled into `dist/cli.cjs`, which `../cli.ts` starts. */
const unread = new AbortController();
let unwritten = false;
for (const stream of [process.stdout, process.stderr])
  stream.on('error', (error: NodeJS.ErrnoException) => {
    // The reader closed the pipe, as in `quorate events LAB | head -1`, so the command shuts down cleanly.
    unwritten ||= error.code !== 'EPIPE';
    unread.abort();
  });

// If Node runs out of work before the command has ended, that must not look like success.
process.exitCode = 1;
void runCli(process.argv.slice(2), unread.signal).then(async (code) => {
  // Output to a pipe may still be buffered.
  await Promise.all([process.stdout, process.stderr].map((stream) => new Promise((done) => stream.write('', done))));
  process.exit(code === 0 && unwritten ? 1 : code);
});
