import { describe, expect, it } from 'vitest';
import type { FoundNode } from '../../engines/found-resources.ts';
import { labelKeys } from '../../engines/labels.ts';
import { deriveLabState } from './lab-view.ts';
import type { Observations } from '../observers/observer.ts';

const node = (name: string, state: FoundNode['state'], labels = {}) => ({ node: name, state, labels }) as FoundNode;
const members = (...names: string[]) =>
  ({
    databases: [],
    members: names.map((name) => ({ name, role: 'voter', answers: true })),
  }) as unknown as Observations;

describe('the state of a lab', () => {
  const running = [node('node-1', 'running'), node('node-2', 'running')];

  it('is incomplete while a node is not a member', () => {
    expect(deriveLabState(running, members('node-1'), null, true)).toBe('incomplete');
    expect(deriveLabState(running, members('node-1', 'node-2'), null, true)).toBe('complete');
  });

  it('is incomplete while a member is not completely set up', () => {
    const all = members('node-1', 'node-2');
    expect(deriveLabState(running, { ...all, unfinishedMembers: new Set(['node-2']) }, null, true)).toBe('incomplete');
    expect(deriveLabState(running, { ...all, unfinishedMembers: new Set() }, null, true)).toBe('complete');
  });

  it('is incomplete if a node is not set up, even if nothing says who is a member', () => {
    expect(deriveLabState(running, members(), null, true)).toBe('unknown');
    expect(deriveLabState(running, { ...members(), unfinishedMembers: new Set(['node-1']) }, null, true)).toBe(
      'incomplete',
    );
  });

  it('is unknown while a node may or may not be a member', () => {
    const seen = { ...members('node-1'), possibleMembers: ['node-2'] };
    expect(deriveLabState(running, seen, null, true)).toBe('unknown');
    expect(deriveLabState([...running, node('node-3', 'running')], seen, null, true)).toBe('incomplete');
  });

  it('is complete although a load balancer is not a member', () => {
    const balancer = node('balancer', 'running', { [labelKeys.role]: 'balancer' });
    expect(deriveLabState([...running, balancer], members('node-1', 'node-2'), null, true)).toBe('complete');
    expect(deriveLabState([...running, balancer], members('node-1'), null, true)).toBe('incomplete');
  });

  it('is complete without a cluster if none was requested, once every node was started', () => {
    expect(deriveLabState(running, members(), null, false)).toBe('complete');
    expect(deriveLabState(running, members('node-1'), null, false)).toBe('complete');
    expect(deriveLabState([...running, node('node-3', 'created')], null, null, false)).toBe('incomplete');
    expect(deriveLabState(running, null, 'run-1', false)).toBe('forming');
  });
});
