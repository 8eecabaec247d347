import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';

/** A way to run command lines. `npm` makes `quorate` a PowerShell script, as npm does on Windows. */
export type ShellSetup = 'sh' | { readonly passing: 'Standard' | 'Legacy'; readonly launcher: 'program' | 'npm' };

/** The path or name of PowerShell 7. */
export const powerShell = process.env['QUORATE_PWSH'] ?? 'pwsh';

/**
 * The stand-in for every program. It logs its name, the variable `PGPASSWORD` and its arguments, prints a secret, and
 * fails if its first argument is `fail`. As `quorate exec LAB NODE sh`, it instead runs its input, with the line ending
 * of Windows.
 */
const loggingProgram = String.raw`#!/bin/sh
if [ "$1 $4 $#" = 'exec sh 4' ]; then printf '%s\r\n' "$(cat)" | sh; exit; fi
printf '%s\037' "$(basename "$0" .exe)" "$PGPASSWORD" "$@" >>"$CALL_LOG"
printf '\036' >>"$CALL_LOG"
echo s3cret
[ "$1" != fail ]
`;

/**
 * Runs command lines in one shell session, in which the given programs only log how they were called.
 * @returns for each line its calls, each as the program, the value of `PGPASSWORD`, and the arguments
 */
export async function recordCalls(
  setup: ShellSetup,
  programs: readonly string[],
  lines: readonly string[],
): Promise<readonly (readonly (readonly string[])[])[]> {
  const folder = await mkdtemp(join(tmpdir(), 'quorate-shells-'));
  const [bin, log] = [join(folder, 'bin'), join(folder, 'log')];
  try {
    await mkdir(bin);
    await writeFile(join(folder, 'program'), loggingProgram, { mode: 0o755 });
    await Promise.all([...new Set(programs)].map((name) => symlink('../program', join(bin, name))));
    await writeFile(join(folder, 'lines.json'), JSON.stringify(lines));
    await writeFile(join(folder, 'run.ps1'), setup === 'sh' ? '' : buildPowerShellSession(setup));
    await writeFile(join(folder, 'run.sh'), lines.map((line) => `${line}\nprintf '\\035' >>"$CALL_LOG"\n`).join(''));
    await writeFile(
      join(folder, 'quorate.ps1'),
      'if ($MyInvocation.ExpectingInput) { $input | & ./bin/quorate $args } else { & ./bin/quorate $args }\nexit $LASTEXITCODE\n',
    );
    const env = {
      ...process.env,
      PATH: `${bin}${delimiter}${process.env['PATH'] ?? ''}`,
      PGPASSWORD: '',
      CALL_LOG: log,
      POWERSHELL_TELEMETRY_OPTOUT: '1',
      POWERSHELL_UPDATECHECK: 'Off',
    };
    const [program, args] = setup === 'sh' ? ['sh', ['run.sh']] : [powerShell, ['-NoProfile', '-File', 'run.ps1']];
    await promisify(execFile)(program, args, { cwd: folder, env, timeout: 150_000 });
    const split = (text: string, separator: string) => text.split(separator).slice(0, -1);
    return split(await readFile(log, 'utf8'), '\x1d').map((calls) =>
      split(calls, '\x1e').map((call) => split(call, '\x1f')),
    );
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/** With `Legacy`, PowerShell 7 passes arguments as 5.1 does (about_Parsing). */
const buildPowerShellSession = ({ passing, launcher }: Exclude<ShellSetup, 'sh'>): string => `
$global:PSNativeCommandArgumentPassing = '${passing}'
${launcher === 'npm' ? 'Set-Alias quorate "$PWD/quorate.ps1"' : ''}
foreach ($line in Get-Content -Raw lines.json | ConvertFrom-Json) {
  try { Invoke-Expression $line } catch { [IO.File]::AppendAllText($env:CALL_LOG, "$_\`u{1f}\`u{1e}") }
  [IO.File]::AppendAllText($env:CALL_LOG, "\`u{1d}")
}
`;
