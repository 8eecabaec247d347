import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { adviseNorthdOptions, northdRunScriptPath } from './options.ts';

const deployedScript = readFileSync(`resources/images/ovn/root${northdRunScriptPath}`, 'utf8');
const correct = 'tcp:10.0.0.1:6641,tcp:10.0.0.2:6641';

function adviseFor(setting: string, runScript: string | null) {
  const { fix, remedies = [] } = adviseNorthdOptions({
    lab: 'a',
    node: 'node-2',
    option: { id: 'nb', running: ['unix:/nb.sock'], correct, setting },
    otherOption: { id: 'sb', running: ['tcp:10.0.0.1:6642'], correct: 'tcp:10.0.0.1:6642', setting: undefined },
    runScript,
    restartCommand: 'restart',
  });
  expect(fix).toContain('It runs with --ovnnb-db=unix:/nb.sock');
  const commands = remedies.flatMap((remedy) => (remedy.do === 'type' ? remedy.command.split(' && ') : []));
  return commands.map((command) => command.split(' ')[0]);
}

test('changes only what is wrong, at the place from which northd has it', () => {
  expect(adviseFor('unix:/nb.sock', deployedScript)).toEqual(['ovs-vsctl', 'restart']);
  expect(adviseFor(correct, deployedScript)).toEqual(['restart']);
  expect(adviseFor(correct, deployedScript.replace('db="$nb"', 'db=unix:/nb.sock'))).toEqual(['sed', 'restart']);
});

test('offers no command if the origin of the option is unknown', () => {
  expect(adviseFor('unix:/nb.sock', null)).toEqual([]);
  expect(adviseFor('unix:/nb.sock', deployedScript.replace('db="$nb"', 'db="$MINE"'))).toEqual([]);
});
