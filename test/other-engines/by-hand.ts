import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { otherEngineCatalog, type OtherEngineName } from './catalog.ts';
import { startOtherEngine, findUnavailabilityReason } from './other-engine.ts';

const usage = `Usage: node test/other-engines/start.mjs ${Object.keys(otherEngineCatalog).join('|')} [IMAGE…] [-- COMMAND…]`;
const say = (line: string) => process.stderr.write(`${line}\n`);
const isName = (word: string): word is OtherEngineName => Object.hasOwn(otherEngineCatalog, word);

/**
 * The command behind `start.mjs`, for manual testing. It starts one of the other engines, and keeps it running until
 * the given command exits or, without a command, until a signal arrives. Returns the exit code.
 */
async function main(argv: readonly string[]): Promise<number> {
  const end = argv.includes('--') ? argv.indexOf('--') : argv.length;
  const [name = '', ...images] = argv.slice(0, end);
  const [program, ...programArgs] = argv.slice(end + 1);
  if (!isName(name)) {
    say(usage);
    return 2;
  }
  const why = await findUnavailabilityReason(name);
  if (why !== null) {
    say(`${name} cannot run here: ${why}.`);
    return 3;
  }
  const other = await startOtherEngine(name);
  try {
    await other.provideImages(images);
    say(`${name} ${other.version} is ready. A shell beside it: nsenter --all --target $(pgrep -P ${other.pid}) sh`);
    if (program !== undefined) {
      const child = spawn(program, programArgs, { stdio: 'inherit', env: { ...process.env, ...other.environment } });
      const [code] = (await once(child, 'exit')) as [number | null];
      return code ?? 1;
    }
    for (const [key, value] of Object.entries(other.environment)) process.stdout.write(`export ${key}='${value}'\n`);
    await Promise.race([once(process, 'SIGINT'), once(process, 'SIGTERM')]);
    return 0;
  } finally {
    await other.stop();
  }
}

process.exitCode = await main(process.argv.slice(2));
