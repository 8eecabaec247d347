import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import type { LoadedData } from '../../shared/public/data.ts';
import { quorateOk, deployOperatedLab } from './operated-lab.ts';
import { quorateJson, quorate } from './quorate.ts';

/**
 * Deploys a lab for tests of `quorate data load`, and creates a local folder for the files to load. Both are removed
 * after the test.
 */
export async function deployLabWithFiles(...deploy: Parameters<typeof deployOperatedLab>) {
  const lab = await deployOperatedLab(...deploy);
  const folder = await mkdtemp(join(tmpdir(), 'quorate-files-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const run = (node: string, script: string) => quorateOk('exec', '-n', lab.name, node, '--', 'bash', '-ec', script);
  return {
    ...lab,
    run,
    path: (name: string) => join(folder, name),
    /**
     * Runs a script in an empty folder of node-1, and copies the files that it writes to the local folder. Returns its
     * output.
     */
    async make(script: string): Promise<string> {
      const output = await run('node-1', `rm -rf /root/made; mkdir /root/made; cd /root/made\n${script}`);
      await quorateOk('cp', lab.name, 'node-1:/root/made/.', folder);
      return output;
    },
    load: (...args: readonly string[]) => quorateJson<LoadedData>('data', 'load', lab.name, ...args),
    /** Returns stderr of a load that must be refused. */
    async refusal(...args: readonly string[]): Promise<string> {
      const { exitCode, stderr } = await quorate('data', 'load', lab.name, ...args);
      expect(exitCode, stderr).toBe(2);
      return stderr;
    },
    /** Waits until the node has no temporary folder of a data load left. */
    cleanedUp: (node = 'node-1') => lab.read(node, '! ls -d /var/tmp/quorate-data.* >&2'),
  };
}
