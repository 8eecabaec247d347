import { expect, it } from 'vitest';
import { ProblemDebouncer } from '../../../core/observers/problem-debouncer.ts';
import { assessCommits } from './commits.ts';
import { buildPostgresReplicas } from './database-view.ts';
import {
  postgresAddressBook,
  postgresServerFacts,
  postgresStandbyFacts,
} from '../../../../test/fakes/products/postgres-servers.ts';
import { markStalledServers } from './observe-postgres.ts';

/** A primary with one synchronous standby, after it has reported these positions of the standby five seconds apart. */
function after(...reports: readonly (readonly (string | null)[])[]) {
  const lasting = new ProblemDebouncer();
  const row = { address: '172.28.0.12', name: 'node-2', state: 'streaming', sync: 'quorum', bytes: 1, seconds: null };
  const facts =
    reports
      .map((positions, index) => {
        const primary = postgresServerFacts('node-1', {
          synchronous: '*',
          standbys: positions.map((behindAt) => ({ ...row, behindAt })),
        });
        return lasting.runRound(index * 5000, (lasts) =>
          markStalledServers([primary, postgresStandbyFacts('node-2', 1)], postgresAddressBook, lasts),
        );
      })
      .at(-1) ?? [];
  return {
    cause: buildPostgresReplicas(facts, postgresAddressBook)[1]?.impaired?.cause,
    commitsWait: 'outage' in assessCommits(facts, postgresAddressBook),
  };
}

it('does not count a standby that is streaming but confirms no new writes', () => {
  expect(after(['0/30'], ['0/30'])).toEqual({ cause: 'behind', commitsWait: true });
});

it.each([
  ['is catching up', ['0/30'], ['0/40']],
  ['has everything', [null], [null]],
  ['has connected again', ['0/30', null], ['0/30', null]],
])('counts a standby that %s', (_what, before, now) => {
  expect(after(before, now)).toEqual({ cause: undefined, commitsWait: false });
});
