import { expect, test } from 'vitest';
import { OvsdbTables, type OvsdbRow } from '../../../../../shared/ovsdb/rows.ts';
import { findNorthdBacklog, findLaggingChassis } from './backlog.ts';

type Contents = Readonly<Record<string, Readonly<Record<string, OvsdbRow>>>>;

function tablesOf(contents: Contents): OvsdbTables {
  const tables = new OvsdbTables();
  for (const [name, rows] of Object.entries(contents))
    for (const [uuid, initial] of Object.entries(rows)) tables.apply({ [name]: { [uuid]: { initial } } });
  return tables;
}

const northbound = {
  NB_Global: { g: { nb_cfg: 2, sb_cfg: 2 } },
  Logical_Switch: { s: { name: 'ls0', ports: ['uuid', 'p'] } },
  Logical_Switch_Port: { p: { name: 'vm1' } },
};
const southbound = {
  Datapath_Binding: {
    d: {
      external_ids: [
        'map',
        [
          ['logical-switch', 's'],
          ['name', 'ls0'],
        ],
      ],
    },
    r: { external_ids: ['map', [['logical-router', 'r']]] },
  },
  Port_Binding: { b: { logical_port: 'vm1' } },
};

test.each<[Contents, Contents, string | undefined]>([
  [{}, {}, undefined],
  [{ NB_Global: { g: { nb_cfg: 1 } } }, {}, 'sb_cfg stays at 0, behind nb_cfg'],
  [{}, { Datapath_Binding: {} }, 'the switch ls0 is missing there'],
  [{ NB_Global: { g: { nb_cfg: 1 } } }, { Datapath_Binding: {} }, 'the switch ls0 is missing there'],
  [{ Logical_Switch: {} }, {}, 'the deleted switch ls0 is still there'],
  [{}, { Port_Binding: {} }, 'the port vm1 is missing there'],
  [{ Logical_Switch_Port: { p: { name: 'up', type: 'router' } } }, {}, undefined],
])('what northd has not passed on, with %j and %j', (nb, sb, words) => {
  expect(findNorthdBacklog(tablesOf({ ...northbound, ...nb }), tablesOf({ ...southbound, ...sb }))?.description).toBe(
    words,
  );
});

test('a chassis lags until it has confirmed the last nb_cfg', () => {
  const Chassis_Private = { a: { name: 'node-1', nb_cfg: 3 }, b: { name: 'node-2' } };
  expect([...findLaggingChassis(tablesOf({ SB_Global: { g: { nb_cfg: 3 } }, Chassis_Private }))]).toEqual([
    ['node-2', 0],
  ]);
});
