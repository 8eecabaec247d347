import { expect, it } from 'vitest';
import {
  buildTestAcl,
  buildTestNetwork,
  buildTestRouter,
  buildTestSwitch,
  workloadSwitchPort,
} from '../../../test/fakes/shared/networks.ts';
import { listInspectCommands } from './commands.ts';
import { indexNetwork } from './objects.ts';

const names = ['web', "it's $(here)", '', '--all', 'twice', 'two\nlines'];
const network = indexNetwork(
  buildTestNetwork({
    switches: names.map((name, at) =>
      buildTestSwitch(name, at === 0 ? [workloadSwitchPort('a "b"', '10.0.0.1', null)] : [], { id: `id-${at}` }),
    ),
    routers: [buildTestRouter('twice')],
  }),
);
function commands(id: string, console: readonly string[] = []) {
  const object = network.objects.get(id);
  return object === undefined ? [] : listInspectCommands(network, object, { console });
}

it('quotes names, and uses the UUID where a name would be misread', () => {
  expect(names.map((_, at) => commands(`id-${at}`)[0])).toEqual([
    'ovn-nbctl show web',
    `ovn-nbctl show 'it'\\''s $(here)'`,
    'ovn-nbctl show id-2',
    'ovn-nbctl show id-3',
    'ovn-nbctl show id-4',
    'ovn-nbctl show id-5',
  ]);
});

it('calls the programs as the recipe does, and quotes a value for OVSDB too', () => {
  expect(commands('lsp a "b"', ['microovn cluster list', 'microovn.ovn-nbctl show'])).toEqual([
    `microovn.ovn-nbctl list Logical_Switch_Port 'a "b"'`,
    `microovn.ovn-sbctl find Port_Binding 'logical_port="a \\"b\\""'`,
  ]);
});

it('lists the ACLs of a switch and of each of its port groups', () => {
  const db = buildTestSwitch('db', [workloadSwitchPort('db-1', '10.0.0.1', null)], { acls: ['acl own', 'acl shared'] });
  const group = (name: string, port: string) => ({ id: name, name, ports: [port], acls: ['acl shared'] });
  const acls = [buildTestAcl('own', 1, 'drop'), buildTestAcl('shared', 1, 'drop')];
  const portGroups = [group('pg_db', 'db-1'), group('pg_web', 'web-1')];
  const withAcls = indexNetwork(buildTestNetwork({ switches: [db], acls, portGroups }));
  expect(listInspectCommands(withAcls, { kind: 'switch', owner: db, port: null }, undefined).slice(1, -1)).toEqual([
    'ovn-nbctl --type=switch acl-list db',
    'ovn-nbctl --type=port-group acl-list pg_db',
  ]);
});
