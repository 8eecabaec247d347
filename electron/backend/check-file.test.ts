import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { recipes } from '../products/index.ts';
import { checkFile } from './check-file.ts';

const check = (text: string, name = 'a.yaml') => checkFile({ text, note: null }, name, recipes);
const fixture = (name: string) => readFileSync(new URL(`../../test/fixtures/lxd/${name}`, import.meta.url), 'utf8');

it('recognises a lab file, and fills in its defaults', () => {
  const lab = { recipe: 'ovn-raft', nodes: 5, name: '', memoryMiB: 256 };
  expect(check('recipe: OVN-Raft\nnodes: 5\n')).toMatchObject({ kind: 'lab file', problems: [], lab });
});

it.each([
  ['the first node', fixture('preseed-bootstrap.yaml'), 'lxd', 'bootstrapPreseed'],
  ['other nodes', fixture('preseed-join-token.yaml'), 'lxd', 'joinPreseed'],
  ['other nodes, with a certificate that is not indented', fixture('preseed-join-password.yaml'), 'lxd', 'joinPreseed'],
  ['Incus', 'networks: [{ name: incusbr0 }]\n', 'incus', 'bootstrapPreseed'],
])('recognises a preseed for %s', (_what, text, recipe, key) => {
  expect(check(text)).toMatchObject({ kind: 'preseed', lab: { recipe, settings: { [key]: text } } });
});

it.each([
  ['containerlab', 'name: a\ntopology:\n  nodes: { a: {}, b: {} }\n', 2, 'quorate deploy microovn --nodes 2'],
  ['Compose', 'services:\n  a: { image: "postgres:17" }\n', 1, 'quorate deploy postgres --nodes 1'],
  ['MicroCloud', 'initiator: a\nsystems:\n- name: a\n- name: b\n- name: c\n', 2, 'quorate deploy lxd --nodes 3'],
  ['Pacemaker', '# VIP\npcs resource create VIP ocf:heartbeat:IPaddr2\n', 2, 'quorate deploy ovn-pacemaker --nodes 3'],
  [
    '`cluster/status`',
    '0a11\nServer ID: 0a11 (0a11)\nRole: leader\nServers:\n    0a11 (0a11 at tcp:1:2)\n',
    2,
    'quorate deploy ovn-raft --nodes 1',
  ],
])('offers the most similar lab for a file of %s', (what, text, line, command) => {
  const { kind, problems, lab } = check(text);
  expect(kind).toBeNull();
  expect(problems).toEqual([
    {
      line,
      column: 1,
      message: expect.stringContaining(what) as string,
      fix: expect.stringContaining(command) as string,
    },
  ]);
  expect(command).toContain(`deploy ${lab?.recipe} --nodes ${lab?.nodes}`);
});

it('recognises a walkthrough by its front matter, and reports its mistakes', () => {
  const text = '---\ntitle: A\nminutes: 1\nrecipe: ovn-raft\nnodes: 99\n---\n\n## B\n\nText\n';
  expect(check(text, 'a.txt')).toMatchObject({ kind: 'walkthrough', problems: [{ line: 5, column: 8 }], lab: null });
});
