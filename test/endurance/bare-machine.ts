import { execFile, spawn, type ChildProcessByStdio } from 'node:child_process';
import { once } from 'node:events';
import { appendFile, cp, mkdir, readFile, realpath, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { Readable, Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { promisify } from 'node:util';
import { makeProcessFolder } from '../../electron/lib/process-folder.ts';
import { bootstrapFolder } from '../../electron/engines/images/bootstrap-common.ts';
import { mmdebstrap } from '../../electron/engines/images/mmdebstrap.ts';

const run = promisify(execFile);
/** Names of the environment variables that the machine inherits, because it needs them to reach its package servers. */
const inheritedVariablePattern = /^(https?_proxy|no_proxy|npm_config_registry)$/i;

/**
 * The account that runs commands. `sudoer` can use sudo without a password. `typist` needs a password, which is the
 * user's name.
 */
export type BareMachineUser = 'root' | 'sudoer' | 'typist';

/**
 * Debian 13 with its required packages, Node and npm, and a copy of the project's files. It has mounts, processes and a
 * network of its own, so it cannot see the engines of this machine. It has no terminal, and its Docker cannot reach a
 * registry. Needs root, mmdebstrap and slirp4netns.
 */
export interface BareMachine {
  /**
   * Starts a shell command in the project's folder, as if from a login session that began before the setup ran. stderr
   * is merged into stdout.
   */
  start(command: string): ChildProcessByStdio<Writable, Readable, null>;
  /** Terminates all processes of the machine, and removes its files. */
  close(): Promise<void>;
}

/**
 * Creates and boots a fresh Debian system, for tests of the project's setup.
 * @param project top folder of a clone. Files that git ignores are left out
 */
export async function createBareMachine(
  project: string,
  user: BareMachineUser,
  signal: AbortSignal,
): Promise<BareMachine> {
  const remove = (folder: string) => run('rm', ['-rf', '--one-file-system', folder]).then(() => undefined);
  const tree = await makeProcessFolder(bootstrapFolder, 'quorate-fresh-', remove);
  let stop = () => Promise.resolve();
  const close = () => stop().then(() => remove(tree));
  try {
    await unpackDebian(tree, signal);
    const environment = await provision(tree, project);
    const booted = await boot(tree, signal);
    stop = booted.stop;
    const enter = (as: BareMachineUser, command: string) => {
      const login = ['setpriv', `--reuid=${as}`, `--regid=${as}`, '--clear-groups', 'env', '-i', ...environment];
      const userVariables =
        as === 'root'
          ? ['HOME=/root', 'PATH=/usr/local/bin:/usr/sbin:/usr/bin']
          : [`HOME=/home/${as}`, 'PATH=/usr/local/bin:/usr/bin'];
      const shell = ['sh', '-c', `exec 2>&1; cd /srv/quorate && ${command}`];
      return [
        '--target',
        booted.pid,
        '--mount',
        '--net',
        '--pid',
        '--uts',
        '--ipc',
        ...login,
        ...userVariables,
        ...shell,
      ];
    };
    if (user !== 'root') {
      const sudo = 'apt-get update -qq && apt-get install -qq -y sudo && rm -rf /var/lib/apt/lists/*';
      const add = `useradd --create-home ${user} && echo ${user}:${user} | chpasswd && chown -R ${user}: .`;
      const allow = `echo '${user} ALL=(ALL) ${user === 'sudoer' ? 'NOPASSWD:' : ''} ALL' > /etc/sudoers.d/${user}`;
      await run('nsenter', enter('root', `${sudo} && ${add} && ${allow}`), { signal });
    }
    return {
      close,
      start: (command) => spawn('nsenter', enter(user, command), { stdio: ['pipe', 'pipe', 'inherit'] }),
    };
  } catch (error) {
    await close();
    throw error;
  }
}

async function unpackDebian(tree: string, signal: AbortSignal): Promise<void> {
  const unpack = async (archive: Readable) => {
    const unpacking = run('tar', ['-x', '--numeric-owner', '-C', tree]);
    await Promise.all([unpacking, unpacking.child.stdin && pipeline(archive, unpacking.child.stdin)]);
  };
  await mmdebstrap({ suite: 'trixie' }, unpack, () => undefined, signal);
}

/**
 * Installs Node, the project and the network settings in the root file system. Returns the environment variables for
 * commands.
 */
async function provision(tree: string, project: string): Promise<readonly string[]> {
  const write = async (path: string, text: string | Buffer) => {
    await mkdir(dirname(join(tree, path)), { recursive: true });
    await writeFile(join(tree, path), text);
  };
  const npm = await realpath((await run('sh', ['-c', 'command -v npm'])).stdout.trim());
  await cp(process.execPath, join(tree, 'usr/local/bin/node'));
  await cp(join(npm, '..', '..'), join(tree, 'usr/local/lib/npm'), { recursive: true, dereference: true });
  await run('ln', ['-s', '../lib/npm/bin/npm-cli.js', join(tree, 'usr/local/bin/npm')]);
  await mkdir(join(tree, 'srv/quorate'));
  const copy =
    'git ls-files -z --cached --others --exclude-standard | tar -c --null -T - --ignore-failed-read | tar -x -C "$0"';
  await run('sh', ['-c', copy, join(tree, 'srv/quorate')], { cwd: project });

  // The address at which slirp4netns passes queries on to the name server of this machine.
  await write('etc/resolv.conf', 'nameserver 10.0.2.3\n');
  await write('etc/hostname', 'fresh\n');
  await appendFile(join(tree, 'etc/hosts'), '127.0.0.1 localhost fresh\n');
  // Pulls go to a port of the machine itself where nothing listens.
  await write('etc/docker/daemon.json', JSON.stringify({ proxies: { 'https-proxy': 'http://127.0.0.1:9' } }));
  const variables = Object.entries(process.env).flatMap(([name, value]) =>
    inheritedVariablePattern.test(name) ? `${name}=${value}` : [],
  );
  const certificates = process.env['NODE_EXTRA_CA_CERTS'];
  if (certificates === undefined) return variables;
  await write('etc/extra-ca.pem', await readFile(certificates));
  return [...variables, 'NODE_EXTRA_CA_CERTS=/etc/extra-ca.pem'];
}

/**
 * Starts the init process in new namespaces, and connects its network to the host's with slirp4netns. Both exit when
 * this process does.
 */
async function boot(tree: string, signal: AbortSignal): Promise<{ pid: string; stop: () => Promise<void> }> {
  const namespaces = ['--mount', '--net', '--pid', '--uts', '--ipc', '--fork', '--kill-child', '--propagation=private'];
  const script = join(import.meta.dirname, 'bare-machine.sh');
  const init = spawn('unshare', [...namespaces, 'bash', script, tree], { stdio: ['pipe', 'pipe', 'inherit'] });
  const exits = [once(init, 'close')];
  const pipes = [init.stdin];
  const stop = async () => {
    for (const pipe of pipes) pipe.destroy();
    await Promise.allSettled(exits);
  };
  const ready = async (output: Readable, name: string) => {
    const failed = Promise.race(exits).then(() => Promise.reject(new Error(`${name} did not start.`)));
    await Promise.race([once(output, 'data', { signal }), failed]);
  };
  try {
    await ready(init.stdout, 'The bare machine');
    const pid = (await readFile(`/proc/${init.pid}/task/${init.pid}/children`, 'utf8')).trim();
    const options = ['--configure', '--mtu=65520', '--disable-host-loopback', '--exit-fd=0', '--ready-fd=3'];
    const network = spawn('slirp4netns', [...options, pid, 'tap0'], { stdio: ['pipe', 'ignore', 'ignore', 'pipe'] });
    exits.push(once(network, 'close'));
    if (network.stdin !== null) pipes.push(network.stdin);
    await ready(network.stdio[3] as Readable, 'slirp4netns');
    return { pid, stop };
  } catch (error) {
    await stop();
    throw error;
  }
}
