import { expect, it } from 'vitest';
import { assertArchitectureSupported } from './architecture.ts';

const cluster = { requestJson: <T>() => Promise.resolve({ environment: { architectures: ['x86_64', 'i686'] } } as T) };

it('refuses an image that the processors of the cluster cannot run', async () => {
  await expect(assertArchitectureSupported(cluster, 'quorate/ovn:1', 'amd64')).resolves.toBeUndefined();
  await expect(assertArchitectureSupported(cluster, 'quorate/ovn:1', 'arm64')).rejects.toMatchObject({
    code: 'image/unavailable',
    message: 'The image quorate/ovn:1 is for aarch64, but the cluster runs x86_64.',
  });
});
