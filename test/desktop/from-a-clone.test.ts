import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer, get } from 'node:http';
import { connect, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { buildZipArchive } from './zip.ts';

/**
 * Tests how `npm start` gets and starts Electron: with Electron's real installer, a local mirror, and a script as the
 * binary.
 */
const project = join(import.meta.dirname, '..', '..');
const load = (name: string): Promise<unknown> => import(join(project, 'electron', 'setup', name));
const { findElectronBinary, fetchElectron, runWindow } = (await load('window.mjs')) as {
  findElectronBinary(root: string): string | null;
  fetchElectron(root: string, limit?: number): Promise<string | null>;
  runWindow(binary: string, root: string, startTime?: number): Promise<{ code: number; problem: string | null }>;
};
const { runInBrowser } = (await load('browser.mjs')) as {
  runInBrowser(root: string, args: readonly string[], opens: boolean): Promise<number>;
};
let root = '';

function program(name: string, script: string): string {
  writeFileSync(join(root, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  return join(root, name);
}

/** Serves an archive with this binary. Null: accepts requests, and never responds. */
async function mirror(binary: string | null): Promise<void> {
  const folder = join(root, 'node_modules', 'electron');
  const { version } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as { version: string };
  const archive = buildZipArchive({ electron: binary ?? '', version });
  const name = `electron-v${version}-linux-${process.arch}.zip`;
  writeFileSync(
    join(folder, 'checksums.json'),
    JSON.stringify({ [name]: createHash('sha256').update(archive).digest('hex') }),
  );
  const server = createServer(({ url }, response) => {
    if (binary !== null) response.writeHead(url === `/v${version}/${name}` ? 200 : 404).end(archive);
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close().closeAllConnections());
  await once(server, 'listening');
  vi.stubEnv('ELECTRON_MIRROR', `http://127.0.0.1:${(server.address() as AddressInfo).port}/`);
}

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'quorate-clone-'));
  const filter = (path: string) => !/electron\/(dist|path\.txt)$/.test(path);
  cpSync(join(project, 'node_modules', 'electron'), join(root, 'node_modules', 'electron'), {
    recursive: true,
    filter,
  });
  for (const name of ['@electron', '@electron-internal'])
    symlinkSync(join(project, 'node_modules', name), join(root, 'node_modules', name));
  for (const name of Object.keys(process.env)) if (/proxy$/i.test(name)) vi.stubEnv(name, undefined);
  vi.stubEnv('electron_config_cache', join(root, 'cache'));
  vi.stubEnv('ELECTRON_OVERRIDE_DIST_PATH', undefined);
  vi.stubEnv('PATH', `${root}:${process.env['PATH']}`);
});
afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
  rmSync(root, { recursive: true });
});

describe.runIf(process.platform === 'linux')('npm start', () => {
  test('downloads Electron, and starts it with the app', async () => {
    await mirror('#!/bin/sh\nfor last; do :; done; echo "as node: $ELECTRON_RUN_AS_NODE" > "$last/started"\n');
    expect(findElectronBinary(root)).toBeNull();
    expect(await fetchElectron(root)).toBeNull();
    vi.stubEnv('ELECTRON_RUN_AS_NODE', '1');
    expect(await runWindow(findElectronBinary(root) ?? '', root)).toEqual({ code: 0, problem: null });
    expect(readFileSync(join(root, 'started'), 'utf8')).toBe('as node: \n');
  });

  test.each(['HTTP_PROXY', 'npm_config_proxy'])('downloads Electron through the proxy in %s', async (variable) => {
    await mirror('#!/bin/sh\n');
    const { port: mirrorPort } = new URL(process.env['ELECTRON_MIRROR'] ?? '');
    let requestCount = 0;
    // Depending on its version, the downloader asks for a tunnel or for the URL itself.
    const proxy = createServer(({ url = '' }, response) => {
      requestCount++;
      get({ host: '127.0.0.1', port: mirrorPort, path: new URL(url).pathname }, (reply) => reply.pipe(response));
    }).on('connect', (_request, client) => {
      requestCount++;
      client.write('HTTP/1.1 200 OK\r\n\r\n');
      const upstream = connect(Number(mirrorPort), '127.0.0.1');
      client.on('error', () => upstream.destroy());
      client.pipe(upstream).pipe(client);
    });
    onTestFinished(() => void proxy.close());
    await once(proxy.listen(0, '127.0.0.1'), 'listening');
    vi.stubEnv(variable, `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`);
    expect(await fetchElectron(root)).toBeNull();
    expect(requestCount).toBe(1);
  });

  test('says in one line why a download failed', async () => {
    await mirror('');
    vi.stubEnv('ELECTRON_MIRROR', `${process.env['ELECTRON_MIRROR']}elsewhere/`);
    expect(await fetchElectron(root)).toMatch(/^Electron could not be downloaded \(.*404.*\)$/);
    await mirror(null);
    expect(await fetchElectron(root, 1000)).toBe('Electron could not be downloaded (it took more than 1 s)');
    expect(findElectronBinary(root)).toBeNull();
  });

  test('says why Electron ended at once, but not if it fails later', async () => {
    const binary = program('electron', 'echo noise >&2; echo "libnss3.so: cannot open" >&2; exit 127');
    expect((await runWindow(binary, root)).problem).toBe('Electron ended at once (libnss3.so: cannot open)');
    expect(await runWindow(program('electron', 'sleep 0.2; exit 5'), root, 0)).toEqual({ code: 5, problem: null });
  });

  test('gives up the window after a failed start of the app, however long its dialog was open', async () => {
    const binary = program('electron', 'printf "TypeError: no menu\\n  at start\\nnoise\\n" >&2; sleep 0.2; exit 1');
    expect((await runWindow(binary, root)).problem).toBe('Electron ended at once (TypeError: no menu)');
    vi.spyOn(process.stderr, 'write').mockReturnValue(true);
    expect((await runWindow(binary, root, 0)).problem).toBe('the app has ended with an error');
  });

  test('opens the browser without the token in its arguments', async () => {
    mkdirSync(join(root, 'dist'));
    const server = `console.log('http://127.0.0.1:1/#token=secret');
      setInterval(() => require('fs').existsSync('${root}/opened') && process.exit(0), 20);`;
    writeFileSync(join(root, 'dist', 'serve.js'), server);
    program(
      'xdg-open',
      `{ echo "$*"; stat -c %a "\${1%/*}"; cat "$1"; } > ${root}/seen; mv ${root}/seen ${root}/opened`,
    );
    vi.spyOn(process.stdout, 'write').mockReturnValue(true);
    expect(await runInBrowser(root, [], true)).toBe(0);
    const [path = '', mode, page] = readFileSync(join(root, 'opened'), 'utf8').split('\n');
    expect([path.includes('secret'), mode]).toEqual([false, '700']);
    expect(page).toContain('url=http://127.0.0.1:1/#token=secret');
    expect(() => readFileSync(path)).toThrow('ENOENT');
  });
});
