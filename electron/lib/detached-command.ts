/**
 * Returns the argv that runs a script with this Node or Electron, such that the script can outlive this process.
 *
 * The files of an AppImage disappear with the process that mounted it. An AppImage is therefore started again, and gets
 * its own mount. Passing `--no-sandbox` keeps the AppImage's launcher (AppRun) from adding that option itself. The
 * option also fills the position in `process.argv` that a script's path would have.
 */
export function buildDetachedCommand(
  program: string,
  env: Readonly<Record<string, string | undefined>>,
): readonly string[] {
  const { APPIMAGE: appImageFile, APPDIR: mountDir } = env;
  if (appImageFile === undefined || mountDir === undefined || !program.startsWith(`${mountDir}/`))
    return [process.execPath, program];
  const importStatement = `import(process.env.APPDIR + ${JSON.stringify(program.slice(mountDir.length))})`;
  return [appImageFile, '--eval', importStatement, '--', '--no-sandbox'];
}
