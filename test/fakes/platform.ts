import { onTestFinished } from 'vitest';

/** Sets `process.platform` until the current test ends. Node itself still behaves as on the real system. */
export function pretendPlatform(platform: NodeJS.Platform): void {
  const realPlatform = process.platform;
  Object.defineProperty(process, 'platform', { value: platform });
  onTestFinished(() => void Object.defineProperty(process, 'platform', { value: realPlatform }));
}
