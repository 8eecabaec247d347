import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer, type ServerResponse } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { deferred } from '../../lib/deferred.ts';
import { DockerApi } from './api.ts';
import { DockerEvents } from './events.ts';

/** Subscribes to an engine that has accepted the event stream, and has not yet answered the listing of networks. */
async function subscribeDuringListing() {
  const folder = await mkdtemp(join(tmpdir(), 'quorate-events-'));
  const [stream, listing] = [deferred<ServerResponse>(), deferred<ServerResponse>()];
  const server = createServer(({ url = '' }, response) => {
    if (!url.startsWith('/events')) return listing.resolve(response);
    response.flushHeaders();
    stream.resolve(response);
  });
  await once(server.listen(join(folder, 'engine.sock')), 'listening');
  const api = new DockerApi({ socketPath: join(folder, 'engine.sock') });
  const requestStream = vi.spyOn(api, 'stream');
  onTestFinished(async () => {
    api.close();
    server.closeAllConnections();
    server.close();
    await rm(folder, { recursive: true });
  });
  const [onEvent, onEnd] = [vi.fn(), vi.fn()];
  const following = new DockerEvents(api).follow(onEvent, onEnd, new AbortController().signal);
  const responses = { stream: await stream.promise, listing: await listing.promise };
  const received: NodeJS.EventEmitter = await requestStream.mock.results[0]?.value;
  const streamClosed = new Promise((resolve) => received.once('close', resolve));
  return { ...responses, streamClosed, following, onEvent, onEnd };
}

it('ends a subscription whose stream is cut during the first listing', async () => {
  const { stream, listing, streamClosed, following, onEnd } = await subscribeDuringListing();
  stream.destroy();
  await streamClosed;
  listing.end('[]');
  await following;
  await vi.waitFor(() => expect(onEnd).toHaveBeenCalledOnce());
});

it('reports the events that arrive during the first listing', async () => {
  const { stream, listing, following, onEvent } = await subscribeDuringListing();
  const attributes = { 'io.quorate.lab': 'demo', 'io.quorate.node': 'node-1' };
  stream.write(`${JSON.stringify({ Type: 'container', Action: 'die', Actor: { ID: 'a', Attributes: attributes } })}\n`);
  listing.end('[]');
  await following;
  await vi.waitFor(() => expect(onEvent).toHaveBeenCalledWith(expect.objectContaining({ action: 'die', lab: 'demo' })));
});

it('closes the stream, and only throws, if the first listing fails', async () => {
  const { listing, streamClosed, following, onEnd } = await subscribeDuringListing();
  listing.destroy();
  await expect(following).rejects.toMatchObject({ code: 'engine/unreachable' });
  await streamClosed;
  expect(onEnd).not.toHaveBeenCalled();
});
