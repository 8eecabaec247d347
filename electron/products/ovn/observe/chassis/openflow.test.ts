import { expect, test } from 'vitest';
import { countersRequest, decode, encode, messageType, readCounter } from './openflow.ts';

test('messages are found wherever the stream is split', () => {
  const sent = [
    { type: messageType.multipartRequest, id: 7, body: countersRequest(3) },
    { type: messageType.barrierRequest, id: 7, body: Buffer.alloc(0) },
  ];
  const bytes = Buffer.concat(sent.map(encode));
  for (let at = 0; at <= bytes.length; at++) {
    const first = decode(bytes.subarray(0, at));
    const second = decode(Buffer.concat([first.rest, bytes.subarray(at)]));
    expect([...first.messages, ...second.messages]).toEqual(sent);
  }
});

test('a reply without a port has no counter', () => {
  expect(readCounter(Buffer.from('0004000000000000', 'hex'))).toBeNull();
});
