import { text } from 'node:stream/consumers';
import { expect, it } from 'vitest';
import { LabError } from '../../shared/errors.ts';
import type { ImageSource } from './engine.ts';
import { buildWithArchiveFallback, findFailedMirror } from './debian-archive.ts';

/** Builds an image whose attempts fail with these outputs. Returns the calls to the engine, and the error. */
async function build(...outputs: string[]) {
  const calls: string[] = [];
  const record = (call: string) => void calls.push(call.replaceAll(/quorate\/base:[0-9a-f]{8}/g, 'variant'));
  const images = {
    build: async ({ tag, tar }: ImageSource) => {
      record(`build ${tag} on ${/PARENT=(\S+)/.exec(await text(tar))?.[1]}`);
      const detail = tag === 'child' ? outputs.shift() : undefined;
      if (detail !== undefined) throw new LabError('image/build-failed', 'Failed.', { detail });
    },
    remove: async (tag: string) => record(`remove ${tag}`),
  };
  const image = {
    tag: 'child',
    parentTag: 'parent',
    pack: async (parent: string) => Buffer.from(`ARG PARENT=${parent}`),
  };
  const error = await buildWithArchiveFallback(images, image, () => undefined, new AbortController().signal).catch(
    (thrown: unknown) => thrown,
  );
  return { calls, error };
}

const missing =
  "E: The repository 'http://mirror.example/debian bookworm-backports Release' does not have a Release file.";
const secondAttempt = ['build child on parent', 'build variant on parent', 'build child on variant', 'remove variant'];

it.each([
  missing,
  'E: Release file for http://mirror.example/debian/dists/bookworm-updates/InRelease is expired (invalid since 9d).',
  'E: Failed to fetch http://mirror.example/debian/pool/main/j/jq/jq_1.6_amd64.deb  404  Not Found [IP: 192.0.2.1 80]',
])('builds again with the archive after %s', async (output) => {
  expect(await build(output)).toEqual({ calls: secondAttempt, error: undefined });
});

it('does not try the archive if the network or a signature has failed', async () => {
  for (const detail of [
    "Failed to fetch http://a/b  Temporary failure resolving 'a'",
    "E: The repository 'a' is not signed.",
  ])
    expect(await build(detail)).toMatchObject({ calls: ['build child on parent'], error: { detail } });
});

it('tries the archive once, and leaves no image behind if that fails too', async () => {
  expect(await build(missing, missing)).toMatchObject({ calls: secondAttempt, error: { detail: missing } });
});

it.each([
  [
    'E: Failed getting release file http://mirror.example/debian/dists/bookworm/Release',
    'http://mirror.example/debian',
  ],
  [
    'Err:2 http://security.example/debian-security bookworm-security Release\nHit:1 http://mirror.example/debian bookworm',
    'http://mirror.example/debian',
  ],
  ['E: apt-get update failed', undefined],
])('finds the mirror of a failed bootstrap in %j', (detail, mirror) => {
  expect(findFailedMirror(new LabError('image/unavailable', 'Failed.', { detail }))).toBe(mirror);
});
