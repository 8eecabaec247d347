import { expect, test } from 'vitest';
import type { Parameter } from '../../shared/model/request.ts';
import { buildRedeployRequest } from './redeploy.ts';

const text = (key: string): Parameter => ({
  key,
  title: key,
  help: '',
  type: 'text',
  default: '',
  max: 99,
  lines: true,
});
const document = (name: string, setting?: string) => ({
  name,
  node: setting === undefined ? 'node-1' : null,
  text: `of: ${name}\n`,
  note: '',
  ...(setting === undefined ? {} : { setting }),
});

test('the form for another lab is filled in with the settings and texts of this one, without its name and follow-up actions', () => {
  const request = {
    name: 'a',
    recipe: 'lxd',
    nodes: 5,
    memoryMiB: 512,
    then: [{ do: 'x', with: {} }],
    settings: { separate: true, boot: '', gone: 'of an earlier version' },
  };
  const parameters = [text('separate'), text('boot'), text('join')];
  const documents = [document('boot.yaml', 'boot'), document('join.yaml', 'join'), document('boot-node-1.yaml')];
  expect(buildRedeployRequest({ parameters }, { request, documents })).toEqual({
    nodes: 5,
    memoryMiB: 512,
    settings: { separate: true, boot: 'of: boot.yaml\n', join: 'of: join.yaml\n' },
  });
});
