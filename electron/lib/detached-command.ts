/**
 * Returns the argv that runs a script with this Node or Electron, such that it can outlive this process. The files of
 * an AppImage disappear with the process that mounted it, so there the AppImage is started again and gets its own
 * mount. `--no-sandbox` keeps AppRun from adding that option, and takes the place of the script in `process.argv`.
 */
export function buildDetachedCommand(
  program: string,
  env: Readonly<Record<string, string | undefined>>,
): readonly string[] {
  const { APPIMAGE: file, APPDIR: mount } = env;
  if (file === undefined || mount === undefined || !program.startsWith(`${mount}/`)) return [process.execPath, program];
  const start = `import(process.env.APPDIR + ${JSON.stringify(program.slice(mount.length))})`;
  return [file, '--eval', start, '--', '--no-sandbox'];
}
