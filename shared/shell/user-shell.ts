/**
 * The shells for which Quorate prints commands. `powershell` stands for any PowerShell on Windows, including 5.1, and
 * `pwsh` for PowerShell 7 on another system.
 */
export const userShells = ['posix', 'powershell', 'pwsh', 'cmd'] as const;

/** The shell into which the user pastes a printed command. */
export type UserShell = (typeof userShells)[number];

/**
 * Guesses the user's shell from the environment that it has passed on. `QUORATE_SHELL` overrides the guess, unless its
 * value is none of {@link userShells}.
 * @param host `platform` is a value of Node's `process.platform`
 */
export function detectUserShell(host: {
  readonly platform: string;
  readonly env: Readonly<Record<string, string | undefined>>;
}): UserShell {
  const { platform, env } = host;
  const chosenShell = userShells.find((shell) => shell === env['QUORATE_SHELL']?.toLowerCase());
  if (chosenShell !== undefined) return chosenShell;
  if (platform !== 'win32') return env['SHELL']?.endsWith('/pwsh') === true ? 'pwsh' : 'posix';
  // Git Bash and MSYS2 set this variable.
  if (env['MSYSTEM'] !== undefined) return 'posix';
  // cmd.exe sets `PROMPT`, but it also does so when PowerShell starts `quorate.cmd`. PowerShell adds the user's own
  // module folder to the system's, which are in the program and Windows folders (about_PSModulePath).
  const hasUserModules = (env['PSModulePath'] ?? '')
    .split(';')
    .some((folder) => /PowerShell\\Modules\\?$/i.test(folder) && !/Program ?Files/i.test(folder));
  return env['PROMPT'] !== undefined && !hasUserModules ? 'cmd' : 'powershell';
}
