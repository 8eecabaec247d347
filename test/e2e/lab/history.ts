import type { HistoryEntry, HistoryRow, LabHistory } from '../../../shared/model/history.ts';

const begun = Date.now() - 600_000;
const row = (at: number, ms: number, on: string, ...lines: string[]): HistoryRow => ({
  on,
  lines,
  state: 'done',
  startedAt: begun + at,
  endedAt: begun + at + ms,
});
const entry = (kind: string, title: string, rows: HistoryRow[]): HistoryEntry => ({
  id: title,
  kind,
  title,
  state: 'done',
  startedAt: rows[0]?.startedAt ?? 0,
  endedAt: rows.at(-1)?.endedAt ?? null,
  rows,
});

/** A history that is longer than the dock. Only for tests. */
export const history: LabHistory = {
  entries: [
    entry('deploy', 'Deploy microovn-1', [
      ...[1, 2, 3].map((node) =>
        row(0, node * 410, 'engine', `docker run --name microovn-1-node-${node} ${'--label a=b '.repeat(20)}`),
      ),
      row(2000, 1200, 'node-1', 'microovn cluster bootstrap'),
      ...[2, 3].flatMap((node) => [
        row(node * 2000, 90, 'node-1', `microovn cluster add node-${node}`),
        row(node * 2000 + 100, 1500, `node-${node}`, 'microovn cluster join eyJzZWNyZXQiOi…'),
      ]),
    ]),
    entry('take-snapshot', 'Take snapshot healthy of microovn-1', [
      row(60_000, 780, 'engine', ...['pause', 'commit', 'unpause'].map((verb) => `docker ${verb} microovn-1-node-1`)),
    ]),
    entry('action', 'Kill node-1', [row(90_000, 230, 'engine', 'docker kill microovn-1-node-1')]),
    {
      ...entry('action', 'Start node-1', [
        { ...row(99_000, 40, 'engine', 'docker start microovn-1-node-1'), state: 'failed' },
      ]),
      state: 'failed',
      error: 'The address is in use.',
    },
  ],
};
