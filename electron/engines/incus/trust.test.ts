import { once } from 'node:events';
import { mkdtemp, readdir, readFile, rm, stat } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { ScriptedIncus, type IncusReply } from '../../../test/fakes/engines/scripted-incus.ts';
import { IncusRemotes, type IncusRemote } from './remotes.ts';
import { addRemote, removeRemote } from './trust.ts';

let incus: ScriptedIncus;
let folder: string;
let remotes: IncusRemotes;
beforeEach(async () => {
  incus = await ScriptedIncus.open();
  folder = await mkdtemp(join(tmpdir(), 'remotes-'));
  remotes = new IncusRemotes({ platform: 'linux', env: { XDG_STATE_HOME: folder }, home: '/' });
});
afterEach(async () => {
  incus.close();
  await rm(folder, { recursive: true });
});

/** A cluster of two hosts that accepts the token once. */
function accept(certificate: object, trust: IncusReply = { metadata: null }): void {
  const member = (name: string) => ({ server_name: name, url: `https://${name}:8443`, status: 'Online', message: '' });
  const answers: Readonly<Record<string, IncusReply>> = {
    'POST /1.0/certificates': trust,
    'GET /1.0': { metadata: { auth: 'trusted', api_version: '1.0', environment: { server_version: '6.0.4' } } },
    'GET /1.0/cluster/members': { metadata: [member('m2'), member('m1')] },
    'GET /1.0/projects/anna': {
      metadata: {
        config: { restricted: 'true', 'restricted.cluster.target': 'allow', 'restricted.networks.access': 'n1' },
      },
    },
  };
  incus.answer = ({ line }) => answers[line] ?? { metadata: certificate };
}
function token(changes: Partial<IncusRemote> = {}): string {
  const { addresses, fingerprint } = { ...incus.remote, ...changes };
  const content = { client_name: 'anna', addresses, fingerprint, secret: 'secret', expires_at: '0001-01-01T00:00:00Z' };
  return Buffer.from(JSON.stringify(content)).toString('base64');
}
const add = (more = {}) => addRemote(remotes, { name: 'lab', token: token(), ...more });

it('stores a key that only this user can read, with the addresses of all hosts', async () => {
  accept({ restricted: true, projects: ['anna'] });
  const { remote, health } = await add();
  expect(remote).toMatchObject({ name: 'lab', project: 'anna', fingerprint: incus.remote.fingerprint });
  expect(remote.addresses).toEqual([...incus.remote.addresses, 'm1:8443', 'm2:8443']);
  expect(health.message).toBe('Incus 6.0.4 is ready: 2 of 2 hosts, project anna.');
  expect(await remotes.list()).toEqual([remote]);
  const own = join(folder, 'quorate', 'remotes');
  expect([(await stat(own)).mode & 0o777, (await stat(join(own, 'lab.json'))).mode & 0o777]).toEqual([0o700, 0o600]);
  expect(await readFile(join(own, 'lab.json'), 'utf8')).toContain('PRIVATE KEY');
  await expect(add()).rejects.toMatchObject({ code: 'input/taken' });
  expect(await removeRemote(remotes, remote)).toBeNull();
  expect(await readdir(own)).toEqual([]);
});

it('gives back a certificate that would control the whole cluster', async () => {
  accept({ restricted: false, projects: [] });
  await expect(add()).rejects.toMatchObject({ code: 'input/invalid', field: 'token' });
  expect(incus.lines.at(-1)).toMatch(/^DELETE \/1.0\/certificates\/[0-9a-f]{64}$/);
  expect(await remotes.list()).toEqual([]);
});

it('says that a token was used before', async () => {
  accept({}, { status: 403, error: 'No matching certificate add operation found' });
  await expect(add()).rejects.toMatchObject({
    code: 'input/invalid',
    message: 'The cluster does not know this token. It was already used, or was revoked.',
  });
});

it('asks for the project if the token is valid for several', async () => {
  accept({ restricted: true, projects: ['anna', 'ben'] });
  await expect(add()).rejects.toMatchObject({ field: 'project', fix: 'It is valid for: anna, ben.' });
  await expect(add({ project: 'carl' })).rejects.toMatchObject({ code: 'input/unknown', field: 'project' });
  expect((await add({ project: 'anna' })).remote.project).toBe('anna');
});

it('asks for a new token if the fingerprint is not that of the server', async () => {
  await expect(add({ token: token({ fingerprint: 'a'.repeat(64) }) })).rejects.toMatchObject({
    code: 'engine/denied',
    fix: expect.stringMatching(/^The token is for another server/),
  });
  expect(incus.lines).toEqual([]);
});

it('says that a port does not use TLS, without the text of OpenSSL', async ({ onTestFinished }) => {
  const server = createServer().listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const addresses = [`127.0.0.1:${(server.address() as AddressInfo).port}`];
  await expect(add({ token: token({ addresses }) })).rejects.toMatchObject({
    message: "The server at the Incus cluster's address does not use TLS.",
    detail: undefined,
  });
});
