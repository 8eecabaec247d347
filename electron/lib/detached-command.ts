/**
 * Returns the argv that runs a script with this process's executable (Node.js or Electron), such that the script can
 * outlive this process. The files of an AppImage disappear with the process that mounted it, so an AppImage is started
 * again, and gets its own mount.
 */
export function buildDetachedCommand(
  scriptPath: string,
  env: Readonly<Record<string, string | undefined>>,
): readonly string[] {
  const { APPIMAGE: appImageFile, APPDIR: mountDir } = env;
  if (appImageFile === undefined || mountDir === undefined || !scriptPath.startsWith(`${mountDir}/`))
    return [process.execPath, scriptPath];
  const importStatement = `import(process.env.APPDIR + ${JSON.stringify(scriptPath.slice(mountDir.length))})`;
  // The AppImage's launcher may add `--no-sandbox` where Node.js would reject it, unless the option is already present.
  // After `--` it is harmless, and fills the position in `process.argv` that a script's path would have.
  return [appImageFile, '--eval', importStatement, '--', '--no-sandbox'];
}
