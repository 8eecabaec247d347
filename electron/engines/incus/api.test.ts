import type { ClientRequest } from 'node:http';
import { Readable } from 'node:stream';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { ScriptedIncus } from '../../../test/fakes/engines/scripted-incus.ts';
import { IncusApi } from './api.ts';

let incus: ScriptedIncus;
let api: IncusApi;
beforeEach(async () => {
  incus = await ScriptedIncus.open();
  api = new IncusApi(incus.remote);
});
afterEach(() => {
  api.close();
  incus.close();
});
const call = { method: 'GET', path: '/instances', purpose: 'list nodes' } as const;

it('asks in its project', async () => {
  incus.answer = () => ({ metadata: [{ name: 'a' }] });
  expect(await api.requestJson({ ...call, query: { recursion: 1 } })).toEqual([{ name: 'a' }]);
  expect([incus.lines, String(incus.requests[0]?.query)]).toEqual([['GET /1.0/instances'], 'project=anna&recursion=1']);
});

it('sends nothing to a server with another certificate', async () => {
  const other = new IncusApi({ ...incus.remote, fingerprint: '0'.repeat(64) });
  await expect(other.requestJson(call)).rejects.toMatchObject({ code: 'engine/denied' });
  expect(incus.lines).toEqual([]);
  other.close();
});

it('asks the next host if one does not respond, and then asks that one first', async () => {
  const away = '127.0.0.1:9';
  const [address = ''] = incus.remote.addresses;
  const both = new IncusApi({ ...incus.remote, addresses: [away, address] });
  await both.requestJson({ ...call, method: 'POST' });
  expect(both.addresses).toEqual([address, away]);
  both.close();
});

const uploadOf = (content: Readable) => ({ ...call, method: 'POST', upload: { content, headers: {} } }) as const;

it('uploads the whole stream to the next host if one refuses the connection', async () => {
  const stopped = await ScriptedIncus.open();
  stopped.close();
  const both = new IncusApi({ ...incus.remote, addresses: [...stopped.remote.addresses, ...incus.remote.addresses] });
  await both.requestJson(uploadOf(Readable.from(['first ', 'second'])));
  expect(incus.requests.map(({ body }) => body)).toEqual(['first second']);
  both.close();
});

it('does not send the rest of an upload to the next host if one becomes unreachable meanwhile', async () => {
  const [address = ''] = incus.remote.addresses;
  const twice = new IncusApi({ ...incus.remote, addresses: [address, `localhost:${address.split(':')[1]}`] });
  const content = new Readable({ read: () => undefined });
  const pipe = vi.spyOn(content, 'pipe');
  content.push('first ');
  const uploading = twice.requestJson(uploadOf(content));
  await expect.poll(() => pipe.mock.lastCall?.[0]).toHaveProperty('socket.writable', true);
  // This is how the kernel reports a host that no longer acknowledges what was sent.
  (pipe.mock.lastCall![0] as ClientRequest).socket?.destroy(Object.assign(new Error('lost'), { code: 'ETIMEDOUT' }));
  pipe.mockImplementation((next) => (next as ClientRequest).end('second'));
  await expect(uploading).rejects.toMatchObject({ code: 'engine/unreachable' });
  expect(incus.requests).toEqual([]);
  twice.close();
});

it('gives up at its deadline, and only repeats on another host what changes nothing', async () => {
  incus.answer = () => 'silence';
  const [address = ''] = incus.remote.addresses;
  const twice = new IncusApi({ ...incus.remote, addresses: [address, `localhost:${address.split(':')[1]}`] });
  await expect(twice.requestJson({ ...call, method: 'POST', timeout: 500 })).rejects.toMatchObject({
    code: 'engine/unreachable',
    message: 'The Incus cluster did not respond within 0.5 s (list nodes).',
  });
  await expect(twice.requestJson({ ...call, timeout: 500 })).rejects.toMatchObject({ code: 'engine/unreachable' });
  const asked = (line: string) => incus.lines.filter((one) => one === line).length;
  expect([asked('POST /1.0/instances'), asked('GET /1.0/instances')]).toEqual([1, 2]);
  twice.close();
});

it('asks no other host if this one responds, and only waits for a lost one', async () => {
  incus.answer = ({ line }) => (line === 'GET /1.0' ? { metadata: null } : 'silence');
  const [address = ''] = incus.remote.addresses;
  const twice = new IncusApi({ ...incus.remote, addresses: [address, `localhost:${address.split(':')[1]}`] });
  await expect(twice.requestJson({ ...call, timeout: 500 })).rejects.toMatchObject({ code: 'engine/unreachable' });
  expect(incus.lines).toEqual(['GET /1.0/instances', 'GET /1.0']);
  twice.close();
});

it('waits for an operation, and reports its error', async () => {
  const operation = { id: 'one', status_code: 103, metadata: null, err: '' };
  const ends = (end: object) => {
    incus.answer = ({ line }) => ({ metadata: line.endsWith('/wait') ? { ...operation, ...end } : operation });
    return api.runOperation({ ...call, method: 'PUT', purpose: 'start the node' });
  };
  expect(await ends({ status_code: 200, metadata: { return: 0 } })).toMatchObject({ metadata: { return: 0 } });
  expect(incus.lines).toEqual(['PUT /1.0/instances', 'GET /1.0/operations/one/wait']);
  await expect(ends({ status_code: 400, err: 'The instance is not running' })).rejects.toMatchObject({
    code: 'node/not-running',
    message: 'Incus could not start the node: The instance is not running',
  });
});

it('says which setting of the project an administrator has to change', async () => {
  incus.answer = () => ({ status: 403, error: "This project doesn't allow cluster member targeting" });
  await expect(api.requestJson(call)).rejects.toMatchObject({
    code: 'engine/refused',
    fix: expect.stringContaining('`incus project set anna restricted.cluster.target=allow`') as string,
  });
});

it('ends when its signal fires', async () => {
  incus.answer = () => 'silence';
  const abort = new AbortController();
  const asked = api.requestJson({ ...call, signal: abort.signal });
  setTimeout(() => abort.abort(), 20);
  await expect(asked).rejects.toMatchObject({ code: 'cancelled' });
});
