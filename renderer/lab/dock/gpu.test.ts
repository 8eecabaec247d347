import { expect, it } from 'vitest';
import { isGpuRenderer } from './gpu.ts';

it('uses WebGL on a GPU only', () => {
  expect(
    ['ANGLE (Intel, Mesa Intel(R) UHD)', 'ANGLE (Google, Vulkan 1.3.0 (SwiftShader Device))', 'llvmpipe', ''].map(
      isGpuRenderer,
    ),
  ).toEqual([true, false, false, false]);
});
