import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { afterEach, expect, test } from 'vitest';
import { callPeer } from './peer-client.ts';
import { DaemonApiError } from './refusal.ts';
import { createRestListener, type RestHandler } from './rest.ts';
import { computeFingerprint, issueCertificate } from './x509.ts';

const cluster = issueCertificate({ subject: [['CN', 'cluster']], validityDays: 1 });
const client = issueCertificate({ subject: [['CN', 'node-2']], validityDays: 1, alternativeNames: ['node-2'] });
const pinned = { fingerprint: computeFingerprint(cluster.certificate), clientKeyPair: client };
const limits = { connectTimeoutMs: 2000, responseTimeoutMs: 2000 };

let server: Server;
afterEach(() => server.close());

async function serve(routes: Readonly<Record<string, RestHandler>>): Promise<string> {
  const options = { key: cluster.key, cert: cluster.certificate, requestCert: true, rejectUnauthorized: false };
  server = createServer(options, createRestListener(routes));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test('both ends see the certificate of the other, and parameters, query and body arrive', async () => {
  const address = await serve({
    'PUT /1.0/service/:name': ({ params, query, body, request }) => {
      const shown = (request.socket as TLSSocket).getPeerX509Certificate();
      return Promise.resolve({ params, query, body, isClient: shown?.subject === 'CN=node-2' });
    },
  });
  const call = { method: 'PUT', path: '/1.0/service/a%2Fb?target=node-1', body: { x: 1 }, ...limits } as const;
  expect(await callPeer(address, pinned, call)).toEqual({
    params: { name: 'a/b' },
    query: { target: 'node-1' },
    body: { x: 1 },
    isClient: true,
  });
});

test('sends nothing to a server with another certificate', async () => {
  let requests = 0;
  const address = await serve({ 'POST /secret': () => Promise.resolve(++requests) });
  const other = { fingerprint: computeFingerprint(client.certificate), clientKeyPair: client };
  const call = { method: 'POST', path: '/secret', body: { secret: 's' }, ...limits } as const;
  await expect(callPeer(address, other, call)).rejects.toThrow(/does not show the certificate of the cluster/);
  expect(requests).toBe(0);
});

test('passes on the status and message of a refusal, and names the URL if there is no response', async () => {
  const address = await serve({ 'GET /a': () => Promise.reject(new DaemonApiError(409, 'taken')) });
  const refused = (path: string, body?: unknown) =>
    callPeer(address, pinned, { method: 'GET', path, body, ...limits }).catch((error: unknown) => error);
  expect(await refused('/a')).toMatchObject({ status: 409, message: 'taken' });
  expect(await refused('/b')).toMatchObject({ status: 404 });
  expect(await refused('/a', 'x'.repeat(1024 * 1024))).toMatchObject({ status: 413 });
  server.close();
  await expect(callPeer('127.0.0.1:1', pinned, { method: 'GET', path: '/a', ...limits })).rejects.toThrow(
    /^Get "https:\/\/127\.0\.0\.1:1\/a": /,
  );
});

test('fails if a member does not respond in time', async () => {
  const address = await serve({ 'GET /slow': () => new Promise(() => {}) });
  const call = { method: 'GET', path: '/slow', connectTimeoutMs: 2000, responseTimeoutMs: 100 } as const;
  await expect(callPeer(address, pinned, call)).rejects.toThrow(/context deadline exceeded/);
  server.closeAllConnections();
});
