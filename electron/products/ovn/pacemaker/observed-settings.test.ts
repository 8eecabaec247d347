import { expect, it } from 'vitest';
import {
  buildPacemakerPlanInput,
  buildPacemakerView,
  listPacemakerCommands,
  pacemakerNodeNames,
  runningPacemakerListing,
} from '../../../../test/fakes/products/pacemaker-plans.ts';
import { buildParametersFact, type AgentParameters } from './agent-parameters.ts';
import { ovnPacemaker } from './ovn-pacemaker.ts';

/** Plans the addition of node-4 to a lab with the default settings, whose resource now has these parameters. */
function planAddition(parameters: AgentParameters): string {
  const facts = buildParametersFact(parameters);
  const resource = { kind: 'resource', name: 'ovndb_servers', state: 'Promoted', pending: false, on: [], facts };
  const entities = { source: 'crm_mon', observedAt: 0, answers: true, entities: [resource] };
  const view = { ...buildPacemakerView(pacemakerNodeNames), entities };
  const lab = buildPacemakerPlanInput({ resources: runningPacemakerListing, view });
  return listPacemakerCommands(ovnPacemaker.planAddMember({ ...lab, node: 'node-4' })).join('\n');
}

it("connects a new node to the resource's address and ports", () => {
  expect(planAddition({ master_ip: '172.28.0.120', sb_master_port: '9642' })).toMatch(
    /ovn-remote="tcp:172.28.0.120:9642".*ovn-nb="tcp:172.28.0.120:6641"/,
  );
});

it('starts no northd on a new node if Pacemaker has taken it over', () => {
  expect(planAddition({ manage_northd: 'no' })).toContain('ovn-northd');
  expect(planAddition({ manage_northd: 'yes' })).not.toContain('ovn-northd');
});

it('refuses a node that could not connect', () => {
  expect(() => planAddition({ sb_master_protocol: 'ssl' })).toThrow('TLS was set up after the deploy');
  expect(() => planAddition({ nb_master_port: '96a1' })).toThrow('which is no port');
});

it('shows no parameters of other agents', () => {
  expect(buildParametersFact({ password: 'secret' })).toEqual([]);
});
