import { expect, test } from 'vitest';
import { parseCib } from './cib.ts';
import { listNeededResources } from './dependencies.ts';

const primitives = (...ids: readonly string[]) => ids.map((id) => `<primitive id="${id}"/>`).join('');
const set = (...ids: readonly string[]) =>
  `<resource_set>${ids.map((id) => `<resource_ref id="${id}"/>`).join('')}</resource_set>`;

/** Lists what the resource `db`, in the clone `dbs`, needs besides itself. */
function listNeeds(constraints: string, resource = 'db'): readonly string[] {
  const { dependencies } = parseCib(`<configuration>
    <resources>
      <clone id="dbs">${primitives('db')}</clone>
      <group id="g">${primitives('g1', 'g2', 'g3')}</group>
      ${primitives('a', 'b')}
    </resources>
    <constraints>${constraints}</constraints>
    <tags><tag id="both"><obj_ref id="a"/><obj_ref id="b"/></tag></tags>
  </configuration>`);
  const ignored = new Set([resource, 'dbs', 'both']);
  return [...listNeededResources(dependencies, [resource])].filter((id) => !ignored.has(id)).toSorted();
}

test.each([
  ['nothing without constraints', '', []],
  ['what starts before it', '<rsc_order first="a" then="dbs"/>', ['a']],
  ['not what starts after it', '<rsc_order first="dbs" then="a"/>', []],
  ['what stops after it', '<rsc_order first="dbs" first-action="stop" then="a"/>', ['a']],
  ['nothing by an optional order', '<rsc_order first="a" then="dbs" kind="Optional"/>', []],
  ['what it must run with', '<rsc_colocation rsc="dbs" with-rsc="a" score="INFINITY"/>', ['a']],
  ['not what must run with it', '<rsc_colocation rsc="a" with-rsc="dbs" score="INFINITY"/>', []],
  ['not what it prefers', '<rsc_colocation rsc="dbs" with-rsc="a" score="50"/>', []],
  ['not what it avoids', '<rsc_colocation rsc="dbs" with-rsc="a" score="-INFINITY"/>', []],
  ['a whole group', '<rsc_order first="g" then="dbs"/>', ['g', 'g1', 'g2', 'g3']],
  ['the earlier members of a group', '<rsc_order first="g2" then="dbs"/>', ['g', 'g1', 'g2']],
  ['the resources of a tag', '<rsc_order first="both" then="dbs"/>', ['a', 'b']],
  ['the earlier ones of a set', `<rsc_order>${set('a', 'dbs', 'b')}</rsc_order>`, ['a']],
  [
    'through a cycle',
    '<rsc_order first="a" then="dbs"/><rsc_order first="b" then="a"/><rsc_order first="a" then="b"/>',
    ['a', 'b'],
  ],
])('a resource needs %s', (_, constraints, needs) => {
  expect(listNeeds(constraints)).toEqual(needs);
});

test('a member of a group needs what the group does', () => {
  expect(listNeeds('<rsc_order first="a" then="g"/>', 'g1')).toEqual(['a', 'g']);
});
