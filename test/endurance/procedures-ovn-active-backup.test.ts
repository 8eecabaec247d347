import { procedureSuite } from '../procedures/procedure-suite.ts';
import type { Role, TypedStep } from '../procedures/procedure.ts';

// The commands are those of ovn-ctl(8).
const promote: readonly TypedStep[] = [
  { on: 'follower', run: 'ovn-ctl promote_ovnnb', clients: 'follower' },
  { on: 'follower', run: 'ovn-ctl promote_ovnsb' },
  { on: 'follower', run: 'systemctl start ovn-northd' },
];

const follow = (on: Role, verb: 'start' | 'restart'): readonly TypedStep[] =>
  ['nb', 'sb'].map((id) => ({
    on,
    run: `ovn-ctl --db-${id}-sync-from-addr=$followerAddress --db-${id}-create-insecure-remote=yes ${verb}_${id}_ovsdb`,
  }));

procedureSuite({ recipe: 'ovn-active-backup', settings: ['demo=false'], database: 'nb', dataFolder: '/var/lib/ovn' }, [
  { title: 'recovery', steps: [{ kill: ['leader'] }, ...promote, ...follow('other', 'restart')] },
  {
    title: 'switchover',
    steps: [
      { on: 'leader', run: 'systemctl stop ovn-northd ovn-ovsdb-server-nb ovn-ovsdb-server-sb' },
      ...promote,
      ...follow('leader', 'start'),
      ...follow('other', 'restart'),
    ],
  },
]);
