import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { chmod, mkdir, readFile, writeFile } from 'node:fs/promises';
import { connect, type AddressInfo, type Server as NetServer } from 'node:net';
import { join } from 'node:path';
import { createServer } from 'node:tls';
import ssh2 from 'ssh2';

const dockerSocket = '/var/run/docker.sock';

/** A local test server that makes this machine's Docker look like a remote engine. */
export interface RemoteServer {
  readonly port: number;
  /** Returns the number of connections accepted so far. */
  readonly connections: () => number;
  close(): Promise<void>;
}

const getPort = (server: NetServer) => (server.address() as AddressInfo).port;

/**
 * Starts an SSH server on this machine that only forwards to Docker's socket. Writes the keys to `folder`, and a
 * wrapper `bin/ssh` that uses them.
 */
export async function startSshServer(folder: string): Promise<RemoteServer> {
  for (const name of ['host', 'user'])
    execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', join(folder, name)]);
  let count = 0;
  const clients = new Set<ssh2.Connection>();
  const server = new ssh2.Server({ hostKeys: [await readFile(join(folder, 'host'))] }, (client) => {
    count++;
    clients.add(client);
    client.on('error', () => undefined).on('close', () => clients.delete(client));
    client.on('authentication', (context) => (context.method === 'publickey' ? context.accept() : context.reject()));
    client.on('openssh.streamlocal', (accept, reject, { socketPath }: { socketPath: string }) => {
      if (socketPath !== dockerSocket) return reject();
      const [downstream, upstream] = [accept(), connect(socketPath)];
      downstream.pipe(upstream).pipe(downstream);
      for (const end of [downstream, upstream]) end.on('error', () => undefined);
    });
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const port = (server.address() as AddressInfo).port;
  const hostKey = (await readFile(join(folder, 'host.pub'), 'utf8')).split(' ').slice(0, 2).join(' ');
  await writeFile(join(folder, 'known'), `[127.0.0.1]:${port} ${hostKey}\n`);
  await mkdir(join(folder, 'bin'));
  const options = `-F none -o IdentitiesOnly=yes -i ${folder}/user -o UserKnownHostsFile=${folder}/known`;
  await writeFile(join(folder, 'bin', 'ssh'), `#!/bin/sh\nexec /usr/bin/ssh ${options} "$@"\n`);
  await chmod(join(folder, 'bin', 'ssh'), 0o755);
  const close = async () => {
    for (const client of clients) client.end();
    server.close();
  };
  return { port, connections: () => count, close };
}

/**
 * Starts a TLS proxy to Docker's socket that requires a client certificate. Writes `ca.pem`, `cert.pem` and `key.pem`
 * to `folder`.
 */
export async function startTlsServer(folder: string): Promise<RemoteServer> {
  const openssl = (...args: readonly string[]) => execFileSync('openssl', args, { cwd: folder, stdio: 'pipe' });
  const key = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes'];
  openssl(
    'req',
    '-x509',
    ...key,
    '-keyout',
    'ca-key.pem',
    '-out',
    'ca.pem',
    '-days',
    '2',
    '-subj',
    '/CN=test authority',
  );
  for (const [name, file] of [
    ['server', 'server'],
    ['client', ''],
  ] as const) {
    const [keyFile, certFile] = file === '' ? ['key.pem', 'cert.pem'] : [`${file}-key.pem`, `${file}-cert.pem`];
    openssl('req', ...key, '-keyout', keyFile, '-out', 'request.pem', '-subj', `/CN=${name}`);
    await writeFile(join(folder, 'names'), 'subjectAltName=IP:127.0.0.1');
    const authority = ['-CA', 'ca.pem', '-CAkey', 'ca-key.pem', '-CAcreateserial'];
    openssl('x509', '-req', '-in', 'request.pem', ...authority, '-days', '2', '-extfile', 'names', '-out', certFile);
  }
  const read = (name: string) => readFile(join(folder, name));
  let count = 0;
  const server = createServer(
    {
      key: await read('server-key.pem'),
      cert: await read('server-cert.pem'),
      ca: await read('ca.pem'),
      requestCert: true,
      rejectUnauthorized: true,
    },
    (downstream) => {
      count++;
      const upstream = connect(dockerSocket);
      downstream.pipe(upstream).pipe(downstream);
      for (const end of [downstream, upstream]) end.on('error', () => undefined);
    },
  );
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const close = async () => void server.close();
  return { port: getPort(server), connections: () => count, close };
}
