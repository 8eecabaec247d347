import { expect, it } from 'vitest';
import { listChanges } from './list-changes.ts';

it("masks a secret in a link's target", () => {
  const after = { type: 'link', mode: '0777', owner: 'root:root', detail: 'postgres://app:hunter2@node-1/app' };
  const link = { path: '/etc/database', isData: false, before: null, after, modifiedAt: 1, changedAt: 1, lines: [] };
  const changes = listChanges([link]);
  expect(changes).toMatchObject([{ after: expect.stringMatching(/^link to postgres:.*@node-1/) }]);
  expect(JSON.stringify(changes)).not.toContain('hunter2');
});
