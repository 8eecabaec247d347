import { expect, test } from 'vitest';
import {
  buildPortStatsRequest,
  decodeOpenFlow,
  encodeOpenFlow,
  openFlowMessageType,
  parsePortStatsReply,
} from './openflow.ts';

test('messages are found wherever the stream is split', () => {
  const sent = [
    { type: openFlowMessageType.multipartRequest, id: 7, body: buildPortStatsRequest(3) },
    { type: openFlowMessageType.barrierRequest, id: 7, body: Buffer.alloc(0) },
  ];
  const bytes = Buffer.concat(sent.map(encodeOpenFlow));
  for (let at = 0; at <= bytes.length; at++) {
    const first = decodeOpenFlow(bytes.subarray(0, at));
    const second = decodeOpenFlow(Buffer.concat([first.rest, bytes.subarray(at)]));
    expect([...first.messages, ...second.messages]).toEqual(sent);
  }
});

test('a reply without a port has no counter', () => {
  expect(parsePortStatsReply(Buffer.from('0004000000000000', 'hex'))).toBeNull();
});
