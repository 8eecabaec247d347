import { describe, expect, it } from 'vitest';
import { LabError } from '../../../shared/errors.ts';
import { EngineHttpError, toEngineError } from './errors.ts';

const answer = (status: number, message: string) => new EngineHttpError(status, JSON.stringify({ message }));

/** Recorded messages of Docker 20.10.24 and Podman 4.3.1. */
const recorded: readonly (readonly [string, number, string])[] = [
  ['engine/subnet-taken', 403, 'Pool overlaps with other one on this address space'],
  ['engine/subnet-taken', 500, 'subnet 172.28.202.0/24 is already used on the host or by another config'],
  ['engine/conflict', 409, 'network with name a-mgmt already exists'],
  [
    'engine/conflict',
    409,
    'Conflict. The container name "/a-node-1" is already in use by container "c898". You have to remove (or rename) that container to be able to reuse that name.',
  ],
  [
    'engine/conflict',
    500,
    'creating container storage: the container name "a-node-1" is already in use by c898. You have to remove that container to be able to reuse that name: that name is already in use',
  ],
  ['engine/not-found', 404, 'No such container: c898'],
  ['engine/not-found', 404, 'network a-none not found'],
  ['image/unavailable', 404, 'No such image: quorate/none:00000000'],
  ['node/not-running', 409, 'Container c898 is not running'],
  ['node/not-running', 409, 'Container c898 is paused, unpause the container before exec'],
  ['node/not-running', 409, 'can only create exec sessions on running containers: container state improper'],
  ['engine/refused', 500, 'OCI runtime create failed: no space left on device'],
];

describe('toEngineError', () => {
  it.each(recorded)('returns %s for status %i with "%s"', (code, status, words) => {
    expect(toEngineError(answer(status, words), 'do it')).toMatchObject({ code, detail: words });
  });

  it('names a subnet that is already used', () => {
    const error = toEngineError(answer(403, 'Pool overlaps with other one'), 'create a network', '172.28.31.0/24');
    expect(error.message).toBe('Subnet 172.28.31.0/24 is already used by another network. Nothing was created.');
  });

  it.each([
    ['ECONNREFUSED', 'engine/unreachable'],
    ['ENOENT', 'engine/unreachable'],
    ['ECONNRESET', 'engine/unreachable'],
    ['EACCES', 'engine/denied'],
  ])('turns the socket error %s into %s', (code, expected) => {
    expect(toEngineError(Object.assign(new Error(`connect ${code}`), { code }), 'do it').code).toBe(expected);
  });

  it('returns a LabError unchanged', () => {
    const own = new LabError('cancelled', 'Cancelled.');
    expect(toEngineError(own, 'do it')).toBe(own);
  });
});
