import { expect, test } from 'vitest';
import { adaptAdvice, adaptCommand, adaptCommandsInText, formatCommandForShell } from './printed-commands.ts';
import { detectUserShell } from './user-shell.ts';

// These tests show the texts. `test/shells/powershell.test.ts` runs such commands in PowerShell.

test.each([
  ['quorate start a node-1', 'quorate start a node-1', 'quorate start a node-1'],
  [
    'export QUORATE_SUBNETS=10.99.0.0/16',
    '$env:QUORATE_SUBNETS = "10.99.0.0/16"',
    'set "QUORATE_SUBNETS=10.99.0.0/16"',
  ],
  ['unset A B', '$env:A = $env:B = $null', 'set "A=" & set "B="'],
  ['A=b quorate doctor', '$env:A = "b"; quorate doctor; $env:A = $null', 'set "A=b" & quorate doctor & set "A="'],
  ['a 1 && b 2 && c', 'a 1; if ($?) { b 2; if ($?) { c } }', 'a 1 && b 2 && c'],
  ['quorate partition a node-1,node-2', 'quorate partition a "node-1,node-2"', 'quorate partition a node-1,node-2'],
  ["quorate apply 'C:\\my labs\\a.yaml'", 'quorate apply "C:\\my labs\\a.yaml"', 'quorate apply "C:\\my labs\\a.yaml"'],
  ['quorate export a > a.yaml', 'cmd /c "quorate export a > a.yaml"', 'quorate export a > a.yaml'],
  [
    'curl -H "Token $(quorate exec a n -- cat k=v)" x',
    'curl.exe -H "Token $(quorate exec a n "--" cat k=v)" x',
    `for /f "delims=" %v in ('quorate exec a n -- cat "k=v"') do @curl -H "Token %v" x`,
  ],
])('adapts %s', (line, powerShellLine, cmdLine) => {
  expect(adaptCommand(line, 'posix')).toEqual({ command: line });
  expect(adaptCommand(line, 'powershell')).toEqual({ command: powerShellLine });
  expect(adaptCommand(line, 'cmd')).toEqual({ command: cmdLine });
});

test('pipes a command with double quotes into the node, which cmd.exe cannot', () => {
  const line = `quorate exec a node-1 -- sh -c 'psql -c "SELECT 1" && true'`;
  const piped = `'psql -c "SELECT 1" && true #' | quorate exec a node-1 sh`;
  expect(formatCommandForShell(line, 'powershell')).toBe(piped);
  expect(formatCommandForShell(line, 'cmd')).toBe(`${piped} (in PowerShell)`);
});

test.each(["'a&b'", "'%PATH%'", `'a"b'`, "''"])('says that %s needs another shell than PowerShell', (argument) => {
  const command = `quorate validate ${argument}`;
  expect(adaptCommand(command, 'powershell')).toEqual({ command, note: 'in a POSIX shell' });
});

test.each(['quorate do LAB [NODE]', 'quorate apply C:\\labs\\a.yaml', 'quorate x $HOME', "quorate x 'a"])(
  'leaves %s as it is',
  (command) => expect(adaptCommand(command, 'powershell')).toEqual({ command }),
);

test("adapts only the commands for the user's shell in a text", () => {
  const text = "Run `sv up 'a b' && ls` on the node, or `quorate capture a all 'tcp port 1'`.";
  expect(adaptCommandsInText(text, 'cmd')).toBe(text.replace("'tcp port 1'", '"tcp port 1"'));
  expect(adaptAdvice('unset DOCKER_HOST', 'powershell')).toBe('$env:DOCKER_HOST = $null');
  expect(adaptAdvice("sv up 'a b'", 'powershell')).toBe("sv up 'a b'");
});

const systemModules =
  'C:\\Program Files\\WindowsPowerShell\\Modules;C:\\Windows\\system32\\WindowsPowerShell\\v1.0\\Modules';

test.each([
  ['linux', { SHELL: '/bin/bash', PSModulePath: '/opt/powershell/Modules' }, 'posix'],
  ['darwin', { SHELL: '/usr/local/bin/pwsh' }, 'pwsh'],
  ['linux', { QUORATE_SHELL: 'PowerShell' }, 'powershell'],
  ['linux', { QUORATE_SHELL: 'bash' }, 'posix'],
  ['win32', { PSModulePath: systemModules }, 'powershell'],
  ['win32', { PSModulePath: systemModules, PROMPT: '$P$G' }, 'cmd'],
  ['win32', { PSModulePath: `D:\\Dokumente\\PowerShell\\Modules;${systemModules}`, PROMPT: '$P$G' }, 'powershell'],
  ['win32', { MSYSTEM: 'MINGW64' }, 'posix'],
])('detects the shell on %s with %o', (platform, env, shell) => {
  expect(detectUserShell({ platform, env })).toBe(shell);
});
