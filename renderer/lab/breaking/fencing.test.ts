import { expect, it } from 'vitest';
import type { DatabaseView } from '../../../shared/model/database.ts';
import { buildViewWithLinkFaults } from '../../../test/fakes/shared/linked.ts';
import { activeBackup, cluster } from '../../../test/fakes/shared/replicas.ts';
import { byPacemaker, membership, twoBackups } from '../../../test/fakes/shared/states.ts';
import type { DisruptiveAction } from './disruptive-action.ts';
import { forecastFault } from './fault-forecast.ts';
import { getIsolationOutlook } from './outlook.ts';

const fencing = { favouredNode: 'node-1', fencedNodes: [], awaitedNodes: [] };
const unfenced = [membership(), twoBackups(byPacemaker)];
const three = [membership({ fencing }), twoBackups(byPacemaker)];
const two = [
  cluster(['up', 'up'], true, { id: 'corosync', short: 'Corosync', protocol: 'corosync', needed: 1, fencing }),
  activeBackup(['active', 'backup'], 1, byPacemaker),
];

it.for<[DisruptiveAction, string, string, string, DatabaseView[]]>([
  ['pause', 'node-1', 'Failover, then writes go on', 'until Pacemaker promotes', unfenced],
  ['kill', 'node-1', 'Failover, then writes go on', 'until Pacemaker promotes', three],
  ['pause', 'node-1', 'Writes stop', 'cannot fence a paused node', three],
  ['pause', 'node-2', 'Writes go on', 'cannot fence a paused node', three],
  ['cut', 'node-1', 'Failover, then writes go on', 'Pacemaker fences node-1', three],
  ['cut', 'node-1', 'Writes stop', 'so it fences node-2', two],
  ['cut', 'node-2', 'Writes go on', 'node-1 fences node-2', two],
])('forecasts for %s of %s: %s, %s', ([action, node, outlook, sentence, databases]) => {
  const view = buildViewWithLinkFaults(databases, []);
  const forecast = forecastFault(view, { kind: action, nodes: [node] });
  expect(forecast.outlook.text).toBe(outlook);
  expect(forecast.sentences.join('. ')).toContain(sentence);
});

it.for<[string, string, DatabaseView[]]>([
  ['node-1', 'node-1 is fenced', three],
  ['node-1', 'node-1 fences the other node', two],
  ['node-2', 'node-2 is fenced', two],
])('forecasts for the isolation of %s: %s', ([node, outlook, databases]) => {
  expect(getIsolationOutlook(buildViewWithLinkFaults(databases, []), node).text).toBe(outlook);
});
