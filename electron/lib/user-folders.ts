import { join } from 'node:path';
import type { HostEnvironment } from './host.ts';

/**
 * Returns the folder for what Quorate stores about this user outside the engines. On Linux it is
 * `$XDG_STATE_HOME/quorate`, the place for histories in the XDG base directory specification.
 */
export function getStateFolder({ platform, env, home }: Pick<HostEnvironment, 'platform' | 'env' | 'home'>): string {
  const state = env['XDG_STATE_HOME'] ?? '';
  if (state !== '') return join(state, 'quorate');
  if (platform === 'darwin') return join(home, 'Library', 'Application Support', 'Quorate');
  if (platform === 'win32') return join(env['LOCALAPPDATA'] ?? home, 'Quorate');
  return join(home, '.local', 'state', 'quorate');
}

/** Returns the user's cache folder, for files that can be recreated. */
export function getCacheFolder({ platform, env, home }: Pick<HostEnvironment, 'platform' | 'env' | 'home'>): string {
  const cache = env['XDG_CACHE_HOME'] ?? '';
  if (cache !== '') return join(cache, 'quorate');
  if (platform === 'darwin') return join(home, 'Library', 'Caches', 'Quorate');
  if (platform === 'win32') return join(env['LOCALAPPDATA'] ?? home, 'Quorate', 'Cache');
  return join(home, '.cache', 'quorate');
}
