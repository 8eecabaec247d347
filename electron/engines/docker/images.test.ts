import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { expect, onTestFinished, test } from 'vitest';
import { scriptedDocker } from '../../../test/fakes/engines/scripted-docker.ts';
import { LabError } from '../../../shared/errors.ts';
import { listImagesWithRetry } from './images.ts';
import { createDockerEngine } from './docker.ts';

/** An engine that fails to list images so many times. */
function engine(failures: number, code: LabError['code'] = 'image/unavailable') {
  let left = failures;
  return scriptedDocker(() =>
    left-- > 0 ? Promise.reject(new LabError(code, 'No such image: sha256:e1fe')) : Promise.resolve(['ovn']),
  );
}

test('lists images again if one was removed meanwhile, and gives up in the end', async () => {
  expect(await listImagesWithRetry(engine(2))).toEqual(['ovn']);
  await expect(listImagesWithRetry(engine(99))).rejects.toMatchObject({ code: 'image/unavailable' });
  await expect(listImagesWithRetry(engine(1, 'engine/unreachable'))).rejects.toMatchObject({
    code: 'engine/unreachable',
  });
});

const { signal } = new AbortController();
const ignore = () => undefined;

/** An engine that responds to every request with these lines of progress, and the queries that it got. */
async function responding(lines: object | readonly object[], proxies: Readonly<Record<string, string>> = {}) {
  const folder = await mkdtemp(join(tmpdir(), 'quorate-images-'));
  const socketPath = join(folder, 'engine.sock');
  const queries: URLSearchParams[] = [];
  const server = createServer((request, response) => {
    queries.push(new URLSearchParams(request.url?.split('?')[1]));
    request.resume().on('end', () =>
      response.end(
        [lines]
          .flat()
          .map((line) => `${JSON.stringify(line)}\n`)
          .join(''),
      ),
    );
  });
  await once(server.listen(socketPath), 'listening');
  onTestFinished(async () => {
    server.closeAllConnections();
    server.close();
    await rm(folder, { recursive: true });
  });
  const buildArguments = () => Promise.resolve(proxies);
  return {
    queries,
    podman: createDockerEngine({ address: { socketPath }, kind: 'podman', readBuildArguments: buildArguments }),
  };
}

test('sees a failed pull that Podman 6 reports in errorDetail alone', async () => {
  const { podman } = await responding({ errorDetail: { message: 'manifest unknown' } });
  await expect(podman.images.pull('debian:99', ignore, signal)).rejects.toMatchObject({
    code: 'image/unavailable',
    detail: 'manifest unknown',
  });
});

test('gives the proxies to a build as its arguments', async () => {
  const proxies = { HTTP_PROXY: 'http://proxy.example:3128', no_proxy: 'a,b' };
  const { podman, queries } = await responding({ stream: 'Done' }, proxies);
  await podman.images.build({ tag: 'quorate/ovn:1', tar: Readable.from([Buffer.alloc(1024)]) }, ignore, signal);
  expect(queries.at(-1)?.get('buildargs')).toBe(JSON.stringify(proxies));
});

test('joins the parts of a line, and ends the output of a failed build with its detail', async () => {
  const parts = ['E: ', 'Unable to locate package jqq\n', 'no end'].map((stream) => ({ stream }));
  const { podman } = await responding([...parts, { errorDetail: { message: 'exit status 100' } }]);
  const lines: string[] = [];
  const source = { tag: 'quorate/ovn:1', tar: Readable.from([Buffer.alloc(1024)]) };
  const detail = 'E: Unable to locate package jqq\nno end\nexit status 100';
  await expect(podman.images.build(source, (line) => lines.push(line), signal)).rejects.toMatchObject({ detail });
  expect(lines.join('\n')).toBe(detail);
});
