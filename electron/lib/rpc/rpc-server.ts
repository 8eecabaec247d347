import * as v from 'valibot';
import { LabError, toWireError, type WireError } from '../../../shared/errors.ts';
import { binaryHeaderBytes, maxFrameBytes, type ClientFrame, type ServerFrame } from '../../../shared/rpc/frames.ts';
import { joinLogs } from '../../../shared/model/logs.ts';
import { callSchemas, type CallInput, type CallName } from '../../../shared/rpc/rpc.ts';
import { topicSchemas, type TopicInput, type TopicName, type TopicValue } from '../../../shared/rpc/topics.ts';
import { readStreamId, withStreamId } from '../../../shared/rpc/rpc-client.ts';
import type { RpcFrame, Transport } from '../../../shared/rpc/transport.ts';
import { coalesce } from './coalesce.ts';
import type { RpcHandlers, TerminalSource } from './handlers.ts';

export interface ServeOptions {
  /** Called when a client has broken the protocol, before its connection is closed. */
  readonly onRefused?: (reason: string) => void;
  /** Called when a handler has thrown something other than a LabError, which is a bug. */
  readonly onDefect?: (thrown: unknown, call: string) => void;
}

/** A running call, topic or terminal stream of a client. */
interface OpenRequest {
  readonly kind: 'call' | 'topic' | 'stream';
  /** Ends the request without sending anything. */
  readonly close: () => void;
  readonly source?: TerminalSource;
}

const frameId = v.pipe(v.number(), v.integer(), v.minValue(0), v.maxValue(0xffff_ffff));

const clientFrame = v.variant('t', [
  v.strictObject({ t: v.literal('call'), id: frameId, name: v.string(), input: v.unknown() }),
  v.strictObject({ t: v.literal('cancel'), id: frameId }),
  v.strictObject({ t: v.literal('sub'), id: frameId, name: v.string(), input: v.unknown() }),
  v.strictObject({ t: v.literal('unsub'), id: frameId }),
  v.strictObject({ t: v.literal('stream'), id: frameId, terminalId: v.string() }),
  v.strictObject({ t: v.literal('ack'), id: frameId, bytes: v.pipe(v.number(), v.integer(), v.minValue(0)) }),
]);

/**
 * Serves the RPC protocol to one client until its transport closes. A client opens three kinds of request, each under
 * an ID of its choice:
 * - A call gets one response, unless the client sends `cancel`.
 * - A topic (`sub`) gets values until either side ends it.
 * - A stream carries the bytes of a terminal in binary frames. The client acknowledges (`ack`) what it has drawn.
 * When the transport closes, all requests are closed. The terminals' shells keep running, since the page may come back.
 * A frame that breaks the protocol closes the transport. An invalid input only gets the error `input/invalid`.
 */
export function serveClient(transport: Transport, handlers: RpcHandlers, options: ServeOptions = {}): void {
  const openRequests = new Map<number, OpenRequest>();

  const send = (frame: ServerFrame) => transport.send(JSON.stringify(frame));
  const closeRequest = (id: number) => {
    const request = openRequests.get(id);
    openRequests.delete(id);
    request?.close();
  };
  const endAndNotifyClient = (id: number, error: WireError | null) => {
    if (!openRequests.has(id)) return;
    closeRequest(id);
    send({ t: 'end', id, error });
  };
  /**
   * Starts a topic or stream. A placeholder is registered first, because the request can already end during `start`. In
   * that case, what `start` has opened is closed at once.
   */
  const beginRequest = (id: number, kind: 'topic' | 'stream', start: () => Omit<OpenRequest, 'kind'>) => {
    openRequests.set(id, { kind, close: () => undefined });
    try {
      const started = start();
      if (openRequests.has(id)) openRequests.set(id, { kind, ...started });
      else started.close();
    } catch (thrown) {
      endAndNotifyClient(id, reportAndConvertError(thrown, kind));
    }
  };
  const reportAndConvertError = (thrown: unknown, name: string): WireError => {
    const wire = toWireError(thrown);
    if (wire.code === 'internal') options.onDefect?.(thrown, name);
    return wire;
  };

  const handleCall = async (id: number, name: string, input: unknown) => {
    const canceller = new AbortController();
    openRequests.set(id, { kind: 'call', close: () => canceller.abort() });
    try {
      const value = await dispatchCall(handlers, name, input, canceller.signal);
      // A cancelled call is no longer in the map, and gets no response.
      if (openRequests.delete(id)) send({ t: 'ok', id, value });
    } catch (thrown) {
      const error = reportAndConvertError(thrown, name);
      if (openRequests.delete(id)) send({ t: 'error', id, error });
    }
  };
  const subscribe = (id: number, name: string, input: unknown) =>
    beginRequest(id, 'topic', () => {
      if (!isTopic(name)) throw new LabError('input/unknown', `There is no topic "${name}".`);
      const throttledSender = coalesce<TopicValue<TopicName>>({
        send: (value) => send({ t: 'value', id, value }),
        merge: (waiting, newer) => mergeTopicValues(name, waiting, newer),
        buffered: () => transport.buffered(),
      });
      const unsubscribe = dispatchSubscription(handlers, name, input, throttledSender.push, (error) => {
        throttledSender.flush();
        endAndNotifyClient(id, error);
      });
      return {
        close: () => {
          unsubscribe();
          throttledSender.close();
        },
      };
    });
  const attachStream = (id: number, terminalId: string) =>
    beginRequest(id, 'stream', () => {
      const source = handlers.attach(terminalId, {
        data: (bytes) => transport.send(withStreamId(id, bytes)),
        end: (error) => endAndNotifyClient(id, error),
      });
      return { source, close: () => source.detach() };
    });

  const receive = (frame: ClientFrame) => {
    const opensRequest = frame.t === 'call' || frame.t === 'sub' || frame.t === 'stream';
    if (opensRequest && openRequests.has(frame.id))
      throw new LabError('input/invalid', 'The id of the frame is already in use.');
    if (frame.t === 'call') void handleCall(frame.id, frame.name, frame.input);
    else if (frame.t === 'sub') subscribe(frame.id, frame.name, frame.input);
    else if (frame.t === 'stream') attachStream(frame.id, frame.terminalId);
    else if (frame.t === 'ack') openRequests.get(frame.id)?.source?.ack(frame.bytes);
    else {
      // `cancel` only ends a call, and `unsub` only a topic or a stream.
      const isOpenCall = openRequests.get(frame.id)?.kind === 'call';
      const isMatch = frame.t === 'cancel' ? isOpenCall : !isOpenCall;
      if (isMatch) closeRequest(frame.id);
    }
  };
  const receiveBytes = (frame: Uint8Array) => {
    if (frame.length < binaryHeaderBytes) throw new LabError('input/invalid', 'The binary frame has no stream id.');
    openRequests.get(readStreamId(frame))?.source?.write(frame.subarray(binaryHeaderBytes));
  };

  transport.onFrame((frame: RpcFrame) => {
    try {
      if (typeof frame === 'string') receive(readFrame(frame));
      else receiveBytes(frame);
    } catch (thrown) {
      options.onRefused?.(toWireError(thrown).message);
      transport.close();
    }
  });
  transport.onClose(() => {
    for (const id of [...openRequests.keys()]) closeRequest(id);
  });
}

function isCall(name: string): name is CallName {
  return Object.hasOwn(callSchemas, name);
}

function isTopic(name: string): name is TopicName {
  return Object.hasOwn(topicSchemas, name);
}

async function dispatchCall(
  handlers: RpcHandlers,
  name: string,
  input: unknown,
  signal: AbortSignal,
): Promise<unknown> {
  if (!isCall(name)) throw new LabError('input/unknown', `There is no call "${name}".`);
  // Schema and handler have the same name, so their types match. TypeScript cannot infer that for a union of names.
  const handler = handlers.calls[name] as (input: CallInput<CallName>, signal: AbortSignal) => Promise<unknown>;
  return handler(readInput(callSchemas[name], input), signal);
}

function dispatchSubscription(
  handlers: RpcHandlers,
  name: TopicName,
  input: unknown,
  push: (value: TopicValue<TopicName>) => void,
  end: (error: WireError | null) => void,
): () => void {
  const topic = handlers.topics[name] as (
    input: TopicInput<TopicName>,
    push: (value: TopicValue<TopicName>) => void,
    end: (error: WireError | null) => void,
  ) => () => void;
  return topic(readInput(topicSchemas[name], input), push, end);
}

/**
 * Merges a topic's waiting value with a newer one. The newer one replaces it, except in topics of batches (logs,
 * events), of which nothing may be lost.
 */
function mergeTopicValues(
  name: TopicName,
  waiting: TopicValue<TopicName>,
  newer: TopicValue<TopicName>,
): TopicValue<TopicName> {
  if (name === 'logs') return joinLogs(waiting as TopicValue<'logs'>, newer as TopicValue<'logs'>);
  return name === 'events' ? [...(waiting as TopicValue<'events'>), ...(newer as TopicValue<'events'>)] : newer;
}

/**
 * Parses and validates a text frame of a client.
 * @throws LabError 'input/invalid' with the reason. Quorate's own client never sends such frames, so the connection
 *   should be closed
 */
function readFrame(text: string): ClientFrame {
  if (text.length > maxFrameBytes)
    throw new LabError('input/invalid', `The frame is larger than ${maxFrameBytes} bytes.`);
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch (cause) {
    throw new LabError('input/invalid', 'The frame is not JSON.', { cause });
  }
  const parsed = v.safeParse(clientFrame, json);
  if (!parsed.success) throw new LabError('input/invalid', `The frame is not valid: ${parsed.issues[0].message}.`);
  return parsed.output;
}

/**
 * Validates the input of a call or topic.
 * @throws LabError 'input/invalid' with the field, e.g. `nodes`, and the reason
 */
function readInput<S extends v.GenericSchema>(schema: S, input: unknown): v.InferOutput<S> {
  const parsed = v.safeParse(schema, input);
  if (parsed.success) return parsed.output;
  const issue = parsed.issues[0];
  const field = v.getDotPath(issue);
  throw new LabError('input/invalid', describeIssue(issue, field), field === null ? {} : { field });
}

/** Returns a validation issue as a sentence: valibot's message, except for the two most common cases. */
function describeIssue(issue: v.BaseIssue<unknown>, field: string | null): string {
  if (field === null) return `The input is not valid: ${issue.message}.`;
  if (issue.expected === 'never') return `"${field}" is not a known field.`;
  if (issue.received === 'undefined') return `"${field}" is missing.`;
  return `"${field}" is not valid: ${issue.message}.`;
}
