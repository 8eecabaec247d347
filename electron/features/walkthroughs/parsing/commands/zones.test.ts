import { expect, it } from 'vitest';
import { parseSingleStepWalkthrough } from '../../../../../test/fakes/walkthroughs/read.ts';

const parse = (...commands: readonly string[]) =>
  parseSingleStepWalkthrough(commands.map((command) => `'''bash quorate\nquorate ${command}\n'''\n`).join('\n'), {
    front: 'zones: { east: 3, west: 1 }',
  });

it('accepts the zones of the front matter and of added nodes', () => {
  const { walkthrough, mistakes } = parse(
    'kill $lab east',
    'member add $lab --zone north',
    'link $lab west north --cut',
  );
  expect(mistakes).toEqual([]);
  expect(walkthrough?.needs).toMatchObject({ nodes: 4, zones: ['east', 'east', 'east', 'west'] });
});

it.each([
  [['member remove $lab east'], 'no node "east"'],
  [['member add $lab --zone leader'], 'it is the name of a role'],
  [['deploy lxd --name $lab --replace --zones a,b,c', 'kill $lab a', 'kill $lab east'], 'no node "east"'],
])('reports a mistake in %j', (commands, message) => {
  expect(parse(...commands).mistakes).toEqual([expect.stringContaining(message)]);
});
