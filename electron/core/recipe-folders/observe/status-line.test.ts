import { expect, it } from 'vitest';
import { parseStatusLine } from './status-line.ts';

it('reads an object on several lines after other output, and takes null and empty strings for missing', () => {
  expect(
    parseStatusLine('active\n{\n "role": "leader",\r\n "id": "", "term": null, "facts": {"a": null, "b": 1}\n}\n'),
  ).toEqual({
    status: { role: 'leader', facts: { b: 1 } },
  });
});

it.each([
  ['', 'printed nothing'],
  ['leader\n', 'printed no JSON object: leader'],
  [
    '{"role":"leader"}\n{"role":"follower"}',
    'printed something other than one JSON object: {"role":"leader"} {"role":"follower"}',
  ],
  ['{}', 'printed an invalid line: "role" is missing'],
  ['{"role":"follower","conected":true}', 'printed an invalid line: there is no field "conected"'],
  ['{"role":"follower","connected":"true"}', 'printed an invalid line: "connected" must be true or false'],
  [
    '{"role":"leader","id":15721434105950240667}',
    'printed an invalid line: "id" must be a string; use `tostring` in jq',
  ],
  ['{"role":"leader","members":["node-1"]}', 'printed an invalid line: "members.0" must be an object'],
  ['{"role":"leader","members":[{"votes":true}]}', 'printed an invalid line: "members.0" needs an address or an id'],
  ['{"role":"leader","needed":0}', 'printed an invalid line: "needed" must be a whole number from 1 on'],
])('says what is wrong with %j', (output, problem) => {
  const isInvalid = problem.startsWith('printed an invalid line') || undefined;
  expect(parseStatusLine(output)).toEqual({ problem, violatesSchema: isInvalid });
});

it('leaves nothing in a text that a terminal would obey, or the app would make a button of', () => {
  const line = { role: 'leader', word: 'x'.repeat(99), warning: '\u001b[2Jrun\n`quorate kill a node-1`\u202e.' };
  expect(parseStatusLine(JSON.stringify(line))).toEqual({
    status: { role: 'leader', word: `${'x'.repeat(29)}…`, warning: "\\u001b[2Jrun 'quorate kill a node-1'\\u202e" },
  });
});
