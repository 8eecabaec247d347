import * as v from 'valibot';
import { LabError, toWireError, type WireError } from '../../../shared/errors.ts';
import { binaryHeaderBytes, maxFrameBytes, type ClientFrame, type ServerFrame } from '../../../shared/rpc/frames.ts';
import { joinLogs } from '../../../shared/model/logs.ts';
import { callSchemas, type CallInput, type CallName } from '../../../shared/rpc/rpc.ts';
import { topicSchemas, type TopicInput, type TopicName, type TopicValue } from '../../../shared/rpc/topics.ts';
import { readStreamId, buildBinaryFrame } from '../../../shared/rpc/rpc-client.ts';
import type { RpcFrame, Transport } from '../../../shared/rpc/transport.ts';
import { createThrottledSender } from './coalesce.ts';
import type { RpcHandlers, TerminalSource } from './handlers.ts';

export interface ServeOptions {
  /** Called before the connection of a client that has broken the protocol is closed. */
  readonly onProtocolViolation?: (reason: string) => void;
  /** Called when a handler has thrown something other than a LabError, which is a bug. */
  readonly onHandlerBug?: (thrown: unknown, call: string) => void;
}

/** A running call, topic or terminal stream of a client. */
interface OpenRequest {
  readonly kind: 'call' | 'topic' | 'stream';
  /** Ends the request without sending anything. */
  readonly close: () => void;
  /** Only for a topic. */
  readonly noteTaken?: () => void;
  /** Only for a stream. */
  readonly terminal?: TerminalSource;
}

const requestIdSchema = v.pipe(v.number(), v.integer(), v.minValue(0), v.maxValue(0xffff_ffff));

const clientFrameSchema = v.variant('t', [
  v.strictObject({ t: v.literal('ping') }),
  v.strictObject({ t: v.literal('call'), id: requestIdSchema, name: v.string(), input: v.unknown() }),
  v.strictObject({ t: v.literal('cancel'), id: requestIdSchema }),
  v.strictObject({ t: v.literal('sub'), id: requestIdSchema, name: v.string(), input: v.unknown() }),
  v.strictObject({ t: v.literal('taken'), id: requestIdSchema }),
  v.strictObject({ t: v.literal('unsub'), id: requestIdSchema }),
  v.strictObject({ t: v.literal('stream'), id: requestIdSchema, terminalId: v.string() }),
  v.strictObject({ t: v.literal('ack'), id: requestIdSchema, bytes: v.pipe(v.number(), v.integer(), v.minValue(0)) }),
]);

/**
 * Serves the RPC protocol to one client until its transport closes. Text frames are JSON, with their type in `t`. A
 * client opens three kinds of request, each under an ID of its choice:
 * - A call gets one response, unless the client sends `cancel`.
 * - A topic (`sub`) gets values until either side ends it. The client confirms each value (`taken`).
 * - A stream carries the bytes of a terminal in binary frames. The client acknowledges (`ack`) what it has drawn.
 *
 * When the transport closes, all requests are closed. The terminals' shells keep running, since the client may
 * reconnect. A malformed frame closes the transport, whereas a request with an invalid input only fails.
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
      const request = start();
      if (openRequests.has(id)) openRequests.set(id, { kind, ...request });
      else request.close();
    } catch (thrown) {
      endAndNotifyClient(id, reportAndConvertError(thrown, kind));
    }
  };
  const reportAndConvertError = (thrown: unknown, name: string): WireError => {
    const wireError = toWireError(thrown);
    if (wireError.code === 'internal') options.onHandlerBug?.(thrown, name);
    return wireError;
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
      const throttledSender = createThrottledSender<TopicValue<TopicName>>({
        send: (value) => send({ t: 'value', id, value }),
        merge: (unsent, newer) => mergeTopicValues(name, unsent, newer),
      });
      const unsubscribe = dispatchSubscription(handlers, name, input, throttledSender.push, (error) => {
        throttledSender.flush();
        endAndNotifyClient(id, error);
      });
      return {
        noteTaken: throttledSender.noteTaken,
        close: () => {
          unsubscribe();
          throttledSender.close();
        },
      };
    });
  const attachStream = (id: number, terminalId: string) =>
    beginRequest(id, 'stream', () => {
      const source = handlers.attachTerminal(terminalId, {
        onOutput: (bytes) => transport.send(buildBinaryFrame(id, bytes)),
        onEnd: (error) => endAndNotifyClient(id, error),
      });
      return { terminal: source, close: () => source.detach() };
    });

  const receiveTextFrame = (frame: ClientFrame) => {
    const opensRequest = frame.t === 'call' || frame.t === 'sub' || frame.t === 'stream';
    if (opensRequest && openRequests.has(frame.id))
      throw new LabError('input/invalid', 'The id of the frame is already in use.');
    if (frame.t === 'ping') send({ t: 'pong' });
    else if (frame.t === 'call') void handleCall(frame.id, frame.name, frame.input);
    else if (frame.t === 'sub') subscribe(frame.id, frame.name, frame.input);
    else if (frame.t === 'taken') openRequests.get(frame.id)?.noteTaken?.();
    else if (frame.t === 'stream') attachStream(frame.id, frame.terminalId);
    else if (frame.t === 'ack') openRequests.get(frame.id)?.terminal?.ack(frame.bytes);
    else {
      // `cancel` only ends a call, and `unsub` only a topic or a stream.
      const isOpenCall = openRequests.get(frame.id)?.kind === 'call';
      const endsThisKind = frame.t === 'cancel' ? isOpenCall : !isOpenCall;
      if (endsThisKind) closeRequest(frame.id);
    }
  };
  const receiveBinaryFrame = (frame: Uint8Array) => {
    if (frame.length < binaryHeaderBytes) throw new LabError('input/invalid', 'The binary frame has no stream id.');
    openRequests.get(readStreamId(frame))?.terminal?.write(frame.subarray(binaryHeaderBytes));
  };

  transport.onFrame((frame: RpcFrame) => {
    try {
      if (typeof frame === 'string') receiveTextFrame(parseTextFrame(frame));
      else receiveBinaryFrame(frame);
    } catch (thrown) {
      options.onProtocolViolation?.(toWireError(thrown).message);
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
  return handler(validateInput(callSchemas[name], input), signal);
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
  return topic(validateInput(topicSchemas[name], input), push, end);
}

/**
 * Merges a topic's unsent value with a newer one. Batches of logs or events are joined, so that nothing is lost. In
 * other topics, the newer value wins.
 */
function mergeTopicValues(
  name: TopicName,
  unsent: TopicValue<TopicName>,
  newer: TopicValue<TopicName>,
): TopicValue<TopicName> {
  if (name === 'logs') return joinLogs(unsent as TopicValue<'logs'>, newer as TopicValue<'logs'>);
  return name === 'events' ? [...(unsent as TopicValue<'events'>), ...(newer as TopicValue<'events'>)] : newer;
}

/**
 * Parses and validates a text frame of a client.
 * @throws LabError 'input/invalid' with the reason. Quorate's own client never sends such frames, so the connection
 *   should be closed
 */
function parseTextFrame(text: string): ClientFrame {
  if (text.length > maxFrameBytes)
    throw new LabError('input/invalid', `The frame is larger than ${maxFrameBytes} bytes.`);
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch (cause) {
    throw new LabError('input/invalid', 'The frame is not JSON.', { cause });
  }
  const parsed = v.safeParse(clientFrameSchema, json);
  if (!parsed.success) throw new LabError('input/invalid', `The frame is not valid: ${parsed.issues[0].message}.`);
  return parsed.output;
}

/**
 * Validates the input of a call or topic.
 * @throws LabError 'input/invalid' with the field, e.g. `nodes`, and the reason
 */
function validateInput<S extends v.GenericSchema>(schema: S, input: unknown): v.InferOutput<S> {
  const parsed = v.safeParse(schema, input);
  if (parsed.success) return parsed.output;
  const issue = parsed.issues[0];
  const field = v.getDotPath(issue);
  throw new LabError('input/invalid', describeIssue(issue, field), field === null ? {} : { field });
}

/** Returns a validation issue as a sentence. Unknown and missing fields get a clearer message than valibot's. */
function describeIssue(issue: v.BaseIssue<unknown>, field: string | null): string {
  if (field === null) return `The input is not valid: ${issue.message}.`;
  if (issue.expected === 'never') return `"${field}" is not a known field.`;
  if (issue.received === 'undefined') return `"${field}" is missing.`;
  return `"${field}" is not valid: ${issue.message}.`;
}
