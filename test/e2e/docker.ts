import { execFile, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import type { NodeExec } from '../engine/tunnels.ts';

const run = promisify(execFile);

/** Runs Docker's command line, independently of Quorate. Returns its output. @throws with its stderr */
export async function docker(...words: readonly string[]): Promise<string> {
  const { stdout } = await run('docker', [...words], { timeout: 60_000 });
  return stdout.trim();
}

/** Lists a lab's containers, networks and volumes as `kind name`. The list is empty if none remain. */
export async function objectsOf(lab: string): Promise<readonly string[]> {
  const labFilter = ['--filter', `label=io.quorate.lab=${lab}`];
  const lists = await Promise.all([
    docker('ps', '-a', '--filter', `label=io.quorate.sidecar-of=${lab}`, '--format', 'container {{.Names}}'),
    docker('ps', '-a', ...labFilter, '--format', 'container {{.Names}}'),
    docker('network', 'ls', ...labFilter, '--format', 'network {{.Name}}'),
    docker('volume', 'ls', ...labFilter, '--format', 'volume {{.Name}}'),
  ]);
  return lists.flatMap((text) => text.split('\n')).filter((line) => line !== '');
}

/** Removes what is left of a lab without using Quorate, for the end of a failed test. */
export async function sweep(lab: string): Promise<void> {
  const remainingObjects = (await objectsOf(lab)).map((object) => object.split(' '));
  // Containers first, because networks and volumes cannot be removed while they are in use.
  for (const kind of ['container', 'network', 'volume']) {
    const names = remainingObjects.flatMap(([of, name = '']) => (of === kind ? [name] : []));
    const force = kind === 'container' ? ['-f'] : [];
    await Promise.all(names.map((name) => docker(kind, 'rm', ...force, name).catch(() => undefined)));
  }
}

/** Runs a command on a node of a lab. Returns its output. */
export function inNode(lab: string, node: string, ...words: readonly string[]): Promise<string> {
  return docker('exec', `${lab}-${node}`, ...words);
}

/** Runs a command on a node like {@link inNode}, but reports a failure as exit code 1 instead of throwing. */
export function tryInNode(lab: string, node: string, ...words: readonly string[]): ReturnType<NodeExec> {
  return inNode(lab, node, ...words).then(
    (stdout) => ({ exitCode: 0, stdout, stderr: '' }),
    (error: unknown) => ({ exitCode: 1, stdout: '', stderr: String(error) }),
  );
}

/**
 * Reports when the database server of one of these nodes says that it leads OVN Northbound. Asks the servers directly,
 * not Quorate.
 */
export function watchLeaders(lab: string, nodes: readonly string[], onLeads: (node: string, at: number) => void) {
  const children = nodes.map((node) => {
    const monitor = ['monitor', 'unix:/var/run/ovn/ovnnb_db.sock', '_Server', 'Database', 'name,leader'];
    const words = ['exec', `${lab}-${node}`, 'ovsdb-client', '--format=json', ...monitor];
    const child = spawn('docker', words, { stdio: ['ignore', 'pipe', 'ignore'] });
    createInterface({ input: child.stdout }).on('line', (line) => {
      const at = Date.now();
      const { headings, data } = JSON.parse(line) as { headings: string[]; data: unknown[][] };
      const of = (row: unknown[], name: string) => row[headings.indexOf(name)];
      if (data.some((row) => of(row, 'action') !== 'old' && of(row, 'name') === 'OVN_Northbound' && of(row, 'leader')))
        onLeads(node, at);
    });
    return child;
  });
  return () => children.forEach((child) => child.kill());
}
