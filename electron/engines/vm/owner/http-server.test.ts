import { rmSync } from 'node:fs';
import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { DockerApi } from '../../docker/api.ts';
import { createOwnerApiServer } from './http-server.ts';
import { OwnerApiError } from './api-error.ts';

/** Called as Quorate calls it, through the client for Docker. */
let folder = '';
let api: DockerApi;
let server: ReturnType<typeof createOwnerApiServer>;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'quorate-http-'));
  server = createOwnerApiServer(
    {
      'POST /containers/:id/exec': ({ parameters, query, parseJsonBody }) => ({
        parameters,
        size: query.get('h'),
        body: parseJsonBody(),
      }),
      'GET /images/*id/json': ({ parameters }) => parameters,
      'DELETE /containers/:id': ({ parameters }) => {
        throw new OwnerApiError(404, `No such container: ${parameters['id']}`);
      },
    },
    (id, socket, accept) => {
      if (id === 'none') return Promise.reject(new OwnerApiError(409, 'Container 1 is not running'));
      accept();
      socket.pipe(socket);
      return Promise.resolve();
    },
  );
  const path = join(folder, 'socket');
  await new Promise<void>((resolve) => server.listen(path, resolve));
  api = new DockerApi({ socketPath: path });
});
afterEach(() => {
  api.close();
  server.close();
  rmSync(folder, { recursive: true });
});

test('calls the handler with the parts of the path, the query and the body', async () => {
  const call = {
    method: 'POST',
    path: '/v1.41/containers/a%20b/exec',
    query: { h: 3 },
    body: { Cmd: ['x'] },
    purpose: '',
  } as const;
  expect(await api.json(call)).toEqual({ parameters: { id: 'a b' }, size: '3', body: { Cmd: ['x'] } });
  expect(await api.json({ method: 'GET', path: '/images/quorate/ovn:1/json', purpose: '' })).toEqual({
    id: 'quorate/ovn:1',
  });
});

test('passes refusals on, so that the client knows their meaning', async () => {
  await expect(api.json({ method: 'DELETE', path: '/containers/x', purpose: 'remove it' })).rejects.toMatchObject({
    code: 'engine/not-found',
    detail: 'No such container: x',
  });
});

test('hands over the connection of a command, without the body of its call', async () => {
  const start = (id: string) =>
    api.hijack({ method: 'POST', path: `/exec/${id}/start`, body: { Tty: false }, purpose: 'run' });
  const stream = await start('1');
  stream.write('input');
  expect(String(await new Promise((resolve) => stream.once('data', resolve)))).toBe('input');
  stream.end();
  await expect(start('none')).rejects.toMatchObject({ code: 'node/not-running' });
});
