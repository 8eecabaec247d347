import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { usualTiming } from '../../../../test/fakes/engines/fake-sockets.ts';
import { ClusterSource } from './cluster-source.ts';
import type { DaemonSource } from './daemon-source.ts';
import { lxdSources } from './sources.ts';

let folder = '';
let server: Server;
let asked: string[];
let source: ClusterSource;
let members: DaemonSource[];

const member = (socket: string, leader: string | null) =>
  ({
    sockets: { stream: () => connect(join(folder, socket)), ...usualTiming },
    dqliteStatus: { leader },
  }) as unknown as DaemonSource;

/** A server in place of the daemon. It responds with an empty list. */
beforeEach(async () => {
  asked = [];
  folder = mkdtempSync(join(tmpdir(), 'quorate-cluster-'));
  server = createServer((request, response) => {
    asked.push(request.url ?? '');
    response.end(JSON.stringify({ type: 'sync', metadata: [] }));
  });
  await new Promise<void>((resolve) => server.listen(join(folder, 'sock'), resolve));
  members = [member('sock', null)];
  // No dqlite server is steady, so there are no SQL queries.
  source = new ClusterSource({
    sources: lxdSources,
    now: Date.now,
    listResponsiveDaemons: () => members,
    listSteadyDaemons: () => [],
    onChange: () => undefined,
  });
});

afterEach(() => {
  source.close();
  server.closeAllConnections();
  server.close();
  rmSync(folder, { recursive: true });
});

const quiet = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

it('asks once for an event that every member sends', async () => {
  for (let member = 1; member <= 7; member++) {
    source.handleEvent('cluster-member-added');
    await quiet(3);
  }
  await expect.poll(() => source.memberListQuery.value).not.toBeNull();
  await quiet(150);
  expect(asked).toEqual(['/1.0/cluster/members?recursion=1']);
});

it('does not ask for the members because of other events', async () => {
  source.handleEvent('instance-created');
  await quiet(200);
  expect(asked).toEqual([]);
  // Null means that some may have been missed.
  source.handleEvent(null);
  await expect.poll(() => source.memberListQuery.value).not.toBeNull();
  expect(asked).toHaveLength(1);
});

it('does not ask a member that knows no leader while another knows one', async () => {
  members = [member('missing', null), member('sock', '10.0.0.2:8443')];
  source.memberListQuery.pollNow();
  await expect.poll(() => source.memberListQuery.settled).toBe(true);
  expect([source.memberListQuery.lastFailure, source.memberListQuery.value]).toEqual([null, []]);
});
