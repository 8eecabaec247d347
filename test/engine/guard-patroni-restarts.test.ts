import { expect, it, vi } from 'vitest';
import { isNodeRemoval } from '../../shared/verdict/remedy.ts';
import { listRepairs } from '../../shared/verdict/repairs.ts';
import { expectQuorateSucceeds, waitForInspectedView } from '../endurance/place-suite.ts';
import { setUpFolderLab } from './folder-lab.ts';

const lab = setUpFolderLab('patroni', 'restarts');
vi.setConfig({ testTimeout: 480_000 });

it('advises waiting, and no erasure, while Patroni restarts the old primary', async () => {
  await expectQuorateSucceeds('deploy', 'patroni', '--name', lab.name);
  // Patroni normally starts the server within seconds. This holds the start back until the file is gone.
  await lab.on(
    'node-1',
    `cd /usr/lib/postgresql/17/bin && mkdir held && touch /tmp/hold &&
    printf '%s\\n' '#!/bin/sh' 'case $1 in -D) while [ -e /tmp/hold ]; do sleep 0.2; done ;; esac' \\
      "exec $PWD/postgres \\"\\$@\\"" >held/postgres && chmod +x held/postgres &&
    sed -i "s|^postgresql:|&\\n  bin_name: { postgres: $PWD/held/postgres }|" /etc/patroni/config.yml &&
    log=/var/log/services/patroni/current && earlier=$(wc -l <$log) && systemctl reload patroni &&
    until sed 1,"$earlier"d $log | grep 'Reloading PostgreSQL\\|nothing to reload'; do sleep 0.2; done`,
  );
  await lab.on('node-2', 'patronictl switchover --force --leader node-1 --candidate node-2');

  const view = await waitForInspectedView(
    lab.name,
    ({ warnings, databases }) =>
      warnings.some(({ code, node }) => code === 'status/stopped' && node === 'node-1') &&
      databases[0]?.replicas[1]?.kind === 'active',
  );
  expect(view.warnings.find(({ code }) => code === 'status/stopped')?.fix).toContain('may be restarting it');
  expect(listRepairs(view, []).filter(isNodeRemoval)).toEqual([]);

  await lab.on('node-1', 'rm /tmp/hold');
  await lab.healthy();
});
