import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { fillVariables, findMainLine } from './guide.ts';

const variables = { node: 'node-2', address: '10.0.0.12', name: "it's a $name", token: { captured: 'token:node-2' } };
const captured = new Map([['token:node-2', 'a b']]);
const environment = { ...variables, token: 'a b', other: 'x' };

it.for([
  ['add "$node" --url="http://$address:2380"', 'add node-2 --url="http://10.0.0.12:2380"'],
  ["awk '{ print $node }' ${node}.txt", "awk '{ print $node }' node-2.txt"],
  [`"it's $node" '$node'`, `"it's node-2" '$node'`],
  ['"$name" $name "<$name>"', `'it'\\''s a $name' $name "<$name>"`],
  ['\\$node "$token" $other $nodes', "\\$node 'a b' $other $nodes"],
  ['"a"$node"b"', '"a"node-2"b"'],
])('puts values into %s as Bash would', ([line = '', filled]) => {
  const expand = (words: string) =>
    execFileSync('bash', ['--norc', '-c', `printf '<%s>' ${words}`], { env: environment }).toString();
  expect(fillVariables(line, variables, captured)).toBe(filled);
  expect(expand(fillVariables(line, variables, captured))).toBe(expand(line));
});

it("shows the last line of a script that runs the product, or else the script's beginning", () => {
  expect(findMainLine('# note\nx=1\nctl add \\\n  --now\necho done\n', ['ctl'])).toBe('… ctl add   --now …');
  expect(findMainLine('cat >/etc/x\nsystemctl enable --now db\n', [])).toBe('… systemctl enable --now db');
  expect(findMainLine('# note\nx=1\necho $x\n', [])).toBe('x=1 …');
});
