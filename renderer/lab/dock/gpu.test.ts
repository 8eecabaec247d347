import { expect, it } from 'vitest';
import { isGpu } from './gpu.ts';

it('uses WebGL on a GPU only', () => {
  expect(
    ['ANGLE (Intel, Mesa Intel(R) UHD)', 'ANGLE (Google, Vulkan 1.3.0 (SwiftShader Device))', 'llvmpipe', ''].map(
      isGpu,
    ),
  ).toEqual([true, false, false, false]);
});
