import { once } from 'node:events';
import { createServer, get, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { debianArchiveUrl } from '../../electron/engines/debian-archive.ts';
import { findDebianMirror } from '../other-engines/debian-tree.ts';

/** What Debian's servers have lost in a test. The patterns apply to paths, e.g. `/debian/dists/trixie/InRelease`. */
export interface DebianLosses {
  readonly goneFromMirrors?: RegExp;
  readonly goneFromArchive?: RegExp;
  /** Whether the archive changes the signed text of each InRelease file. */
  readonly forgesArchive?: boolean;
}

/** An HTTP proxy that plays both Debian's mirrors and its archive. It takes all files from this machine's mirror. */
export interface DebianProxy {
  readonly url: string;
  losses: DebianLosses;
  /** The paths that the archive has served. */
  readonly archivedPaths: string[];
  close(): void;
}

/** Starts the proxy. @param address an address of this machine that containers can reach */
export async function startDebianProxy(address: string): Promise<DebianProxy> {
  const debianMirrorUrl = await findDebianMirror();
  const serve = ({ host, pathname: path }: URL, response: ServerResponse) => {
    const isArchive = host === new URL(debianArchiveUrl).host;
    const { goneFromMirrors, goneFromArchive, forgesArchive = false } = proxy.losses;
    const isGone = (isArchive ? goneFromArchive : goneFromMirrors)?.test(path) === true;
    if (isGone || !/^\/debian(-security)?\//.test(path)) return void response.writeHead(404).end();
    if (isArchive) proxy.archivedPaths.push(path);
    get({ host: new URL(debianMirrorUrl).host, path }, (upstream) => {
      void buffer(upstream).then(
        (body) => {
          const isForged = isArchive && forgesArchive && path.endsWith('/InRelease');
          const sent = isForged ? Buffer.from(String(body).replace('Description: ', 'Description: Forged ')) : body;
          response.writeHead(upstream.statusCode ?? 502, { 'content-length': sent.length }).end(sent);
        },
        () => response.destroy(),
      );
    }).on('error', () => response.destroy());
  };
  const server = createServer(({ url = '' }, response) => serve(new URL(url, debianMirrorUrl), response));
  await once(server.listen(0, address), 'listening');
  const proxy: DebianProxy = {
    url: `http://${address}:${(server.address() as AddressInfo).port}`,
    losses: {},
    archivedPaths: [],
    close: () => server.close().closeAllConnections(),
  };
  return proxy;
}
