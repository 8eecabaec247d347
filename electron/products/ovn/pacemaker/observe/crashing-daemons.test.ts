import { expect, it } from 'vitest';
import type { LogLine } from '../../../../../shared/model/logs.ts';
import { buildPacemakerOpinion, buildPacemakerReports } from '../../../../../test/fakes/products/pacemaker-opinions.ts';
import {
  buildPacemakerWarningFacts,
  listImmediatePacemakerWarnings,
} from '../../../../../test/fakes/products/pacemaker-warning-facts.ts';
import type { ServiceReport } from '../../../../core/recipes/service-poller.ts';
import { listBalancerWarnings } from '../haproxy/warnings.ts';
import { findDaemonCrash } from './crashing-daemons.ts';

function buildReport(isCrashing: boolean, ...lines: readonly (readonly [LogLine['level'], string])[]): ServiceReport {
  return {
    at: 0,
    services: new Map([
      ['corosync', { isCrashing, isWantedUp: isCrashing, isEnabled: true, pid: null, secondsInState: 1 }],
    ]),
    logLines: lines.map(([level, text]) => ({ node: 'p3', file: 'corosync', at: 0, level, text })),
  };
}

it('quotes the error of a daemon that keeps exiting, and not its last words', () => {
  const exiting = ['error', '[MAIN  ] Corosync Cluster Engine exiting with status 8'] as const;
  for (const line of [['info', 'parser error: Missing closing brace'] as const, ['error', 'No authkey'] as const])
    expect(findDaemonCrash(buildReport(true, line, exiting))?.quote?.text).toBe(line[1]);
  expect(findDaemonCrash(buildReport(false, exiting))).toBeNull();
});

it('advises correcting the error, and no start or restart, even if Corosync exits on every node', () => {
  const crash = findDaemonCrash(buildReport(true));
  const reports = buildPacemakerReports({}).map((report) => ({
    ...report,
    crash,
    clusterView: buildPacemakerOpinion(report.node, {
      corosync: null,
      pacemaker: null,
      stoppedDaemons: ['corosync', 'pacemaker'],
    }),
  }));
  const warnings = listImmediatePacemakerWarnings(buildPacemakerWarningFacts(reports));
  expect(warnings.filter(({ code }) => code === 'replica/crashing').map(({ node }) => node)).toEqual([
    'p1',
    'p2',
    'p3',
  ]);
  expect(warnings.filter(({ fix }) => fix !== undefined)).toMatchObject(
    reports.map(() => ({ fix: expect.stringContaining('Correct the error first') as string })),
  );
  expect(warnings.flatMap(({ remedies = [] }) => remedies)).toEqual([]);
});

it('offers no start of an HAProxy whose configuration has an error', () => {
  const balancer = {
    node: 'balancer',
    state: 'running',
    cut: false,
    answers: false,
    asking: false,
    isHaproxyStopped: true,
    configError: { node: 'balancer', text: 'unknown keyword' },
    startCommand: 'systemctl start haproxy',
    lastAnswerAt: null,
    lastKnownBackends: [],
  } as const;
  const [warning] = listBalancerWarnings({ balancer, backends: [], promotedNodes: null }, () => true);
  expect(warning?.fix).toContain('Correct the error first');
  expect(warning?.remedies).toBeUndefined();
});
