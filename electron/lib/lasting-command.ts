/**
 * The command that runs a program which outlives this process, with this Node or Electron. The files of an AppImage go
 * away with the process that has mounted it, so there the program gets a mount of its own. `--no-sandbox` keeps AppRun
 * from adding that option, and takes the place of the program in `process.argv`.
 */
export function lastingCommand(program: string, env: Readonly<Record<string, string | undefined>>): readonly string[] {
  const { APPIMAGE: file, APPDIR: mount } = env;
  if (file === undefined || mount === undefined || !program.startsWith(`${mount}/`)) return [process.execPath, program];
  const start = `import(process.env.APPDIR + ${JSON.stringify(program.slice(mount.length))})`;
  return [file, '--eval', start, '--', '--no-sandbox'];
}
