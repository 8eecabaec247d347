/**
 * Makes sure that Chromium's sandbox can start on Linux. It needs either user namespaces or its helper with the setuid
 * bit. Ubuntu 24.04 and later allow user namespaces only to programs whose AppArmor profile says so.
 */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdtempSync, realpathSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { canBeRoot, isRoot, runAsRoot } from './as-root.mjs';
import { readSystemFile } from './packages.mjs';
import { askPermission } from './permission.mjs';
import { isOnPath, isTolerable, runSetupStep, say } from './say.mjs';

const systemPaths = {
  profilesFolder: '/etc/apparmor.d',
  restrictionSetting: '/proc/sys/kernel/apparmor_restrict_unprivileged_userns',
};

/**
 * Checks the sandbox. If AppArmor restricts it, installs a profile for this binary, with the user's permission.
 * @param {string} binary the path of Electron
 * @param {typeof systemPaths} paths
 * @returns {Promise<string | null>} why the sandbox cannot start, as a lower-case clause, or null
 * @throws SetupError after Ctrl+C
 */
export async function ensureSandbox(binary, { profilesFolder, restrictionSetting } = systemPaths) {
  const helper = join(dirname(binary), 'chrome-sandbox');
  if (!isSandboxRestricted(helper)) return null;
  const quotedHelper = `'${helper.replaceAll("'", "'\\''")}'`;
  const setuidCommands = `sudo chown root ${quotedHelper} && sudo chmod 4755 ${quotedHelper}`;
  const problem = `this system restricts Electron's sandbox (to allow it: ${setuidCommands})`;
  if (readSystemFile(restrictionSetting).trim() !== '1') return problem;
  // AppArmor sees the path after all symbolic links.
  const profile = buildProfile(realpathSync(binary));
  const profilePath = join(profilesFolder, profile.name);
  if (readSystemFile(profilePath) === profile.text) return null;
  if (!canBeRoot() || !isOnPath('apparmor_parser')) return problem;
  try {
    await runSetupStep('sandbox', async () => {
      await askPermission(
        `The window's sandbox needs user namespaces, which AppArmor restricts. Add the profile ${profilePath}, ` +
          `which allows them to any program at ${binary}?`,
        setuidCommands,
      );
      await installProfile(profile, profilePath);
      return `added ${profilePath}`;
    });
    return null;
  } catch (error) {
    if (!isTolerable(error)) throw error;
    say(`    ${error.message.trim()}`);
    return problem;
  }
}

/** Whether the sandbox has neither its setuid helper nor user namespaces, apart from what a profile allows. */
function isSandboxRestricted(helper) {
  if (process.platform !== 'linux' || isRoot()) return false;
  const helperStats = statSync(helper, { throwIfNoEntry: false });
  if (helperStats === undefined) return false;
  // The setuid bit (0o4000) only helps if root (uid 0) owns the helper.
  const isSetuidRoot = helperStats.uid === 0 && (helperStats.mode & 0o4000) !== 0;
  if (isSetuidRoot) return false;
  // If `unshare` is not installed, the status is null. Nothing is known then, so Electron is simply tried.
  const { status } = spawnSync('unshare', ['-Ur', 'true'], { stdio: 'ignore' });
  return status !== null && status !== 0;
}

/**
 * Builds an AppArmor 4 profile that allows user namespaces to one program, and restricts nothing. It applies to a path
 * and not to a file, so it survives `npm ci`. Each clone gets a profile with its own name.
 * @param {string} binary an absolute path without symbolic links
 */
export function buildProfile(binary) {
  const name = `quorate-clone-${createHash('sha256').update(binary).digest('hex').slice(0, 8)}`;
  // In a profile, a path is a pattern. The parser takes a byte that is written as `\xNN` literally.
  const pattern = binary.replaceAll(/[^\w/. -]/gu, (character) =>
    Buffer.from(character).toString('hex').replaceAll(/../g, '\\x$&'),
  );
  const text = [
    '# Added by `npm start` of Quorate. It lets the Electron of one clone use user namespaces for its sandbox.',
    'abi <abi/4.0>,',
    'include <tunables/global>',
    '',
    `profile ${name} "${pattern}" flags=(unconfined) {`,
    '  userns,',
    '}',
    '',
  ].join('\n');
  return { name, text };
}

/** Loads a profile, and then stores it for later boots. In this order, a profile that is stored has been loaded. */
async function installProfile({ name, text }, profilePath) {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-profile-'));
  try {
    const draftPath = join(folder, name);
    writeFileSync(draftPath, text);
    await runAsRoot(['apparmor_parser', '--replace', '--skip-cache', draftPath]);
    await runAsRoot(['install', '--mode=644', draftPath, profilePath]);
  } finally {
    rmSync(folder, { recursive: true });
  }
}
