import type { Page, WebSocketRoute } from '@playwright/test';
import { createDockerCommandLines } from '../../../electron/engines/docker/command-lines.ts';
import type { WireError } from '../../../shared/errors.ts';
import type { LabEvent } from '../../../shared/model/event.ts';
import type { LabHistory } from '../../../shared/model/history.ts';
import type { LabSummary, LabView, PastView } from '../../../shared/model/lab.ts';
import type { LogicalNetwork } from '../../../shared/network/network.ts';
import type { ClientFrame, ServerFrame } from '../../../shared/rpc/frames.ts';
import type { TopicName } from '../../../shared/rpc/topics.ts';
import type { WalkthroughView } from '../../../shared/walkthrough/view.ts';
import type { WalkthroughCard } from '../../../shared/walkthrough/walkthrough.ts';
import type { LogBatch } from '../../../shared/model/logs.ts';
import type { TerminalInfo } from '../../../shared/model/terminal.ts';
import type { RunView } from '../../../shared/model/run.ts';
import { ready } from '../shell/stage.ts';
import { election } from './logs.ts';
import { lxdRecipe } from './lxd-parts.ts';
import { recipe } from './views.ts';
import { servePage } from './page-files.ts';
import { emptyResizeForecast } from '../../../shared/model/resize-forecast.ts';

/**
 * A fake backend for page tests. It intercepts the page's WebSocket, sends the views that a test provides, echoes
 * terminal input, and records RPC calls.
 */
export class ScreenServer {
  readonly calls: { readonly name: string; readonly input: unknown }[] = [];
  readonly terminals = new Map<string, { readonly node: string; readonly key: string; screen: string }>();
  /** Errors and warnings of the page's console. */
  readonly complaints: string[] = [];
  /** Returns the lab's past view at a timestamp in milliseconds since the epoch. By default there is no past view. */
  past: (at: number) => PastView = () => ({ view: null, from: null, until: Date.now() });
  /**
   * Responses defined by a test, by the name of the call. They can be promises. An error they throw is returned to the
   * page.
   */
  readonly answers: Record<string, (input: unknown) => unknown> = {};
  /** What a page gets when it opens the command history. */
  history: LabHistory = { entries: [] };
  /** What a page gets when it asks for more of a log. */
  longLog: LogBatch = election();
  #network: LogicalNetwork | null = null;
  /** The subscriptions to the logical network. */
  readonly networkTopics = new Set<number>();
  #walkthrough: WalkthroughView | null = null;
  readonly #walkthroughTopics = new Set<number>();
  readonly #cardTopics = new Set<number>();
  readonly #recordingTopics = new Set<number>();
  readonly #runs = new Map<string, RunView>();
  readonly #watched = new Map<number, string>();
  readonly #runsTopics = new Set<number>();
  readonly #labsTopics = new Set<number>();
  /**
   * The latest values of topics without a dedicated method, by topic name. `#others` maps subscription ids to those
   * names.
   */
  readonly #values = new Map<string, unknown>();
  readonly #others = new Map<number, string>();
  readonly acked = new Map<number, number>();
  readonly #terminalTopics = new Map<number, string>();
  #logTopic = 0;
  #withholdsPongs = false;
  #view: LabView;
  #events: readonly LabEvent[];
  #socket: WebSocketRoute | null = null;
  readonly #lab = new Set<number>();
  readonly #eventTopics = new Set<number>();
  readonly #streams = new Map<number, string>();

  constructor(view: LabView, events: readonly LabEvent[] = []) {
    this.#view = view;
    this.#events = events;
  }

  /** Opens the built page in `folder` at the lab. */
  async open(page: Page, folder: string): Promise<void> {
    const origin = await servePage(folder);
    await page.routeWebSocket(/\/rpc$/, (socket) => {
      this.#socket = socket;
      this.#lab.clear();
      this.#eventTopics.clear();
      this.#streams.clear();
      socket.onMessage((message) => this.#receive(message));
    });
    await page.goto(`${origin}/#/lab/${encodeURIComponent(this.#view.name)}`);
  }

  push(view: LabView): void {
    this.#view = view;
    for (const id of this.#lab) this.#send({ t: 'value', id, value: view });
  }

  /** Sends the logical network. */
  network(network: LogicalNetwork): void {
    this.#network = network;
    for (const id of this.networkTopics) this.#send({ t: 'value', id, value: network });
  }

  /** Sends further events. */
  record(events: readonly LabEvent[]): void {
    this.#events = [...this.#events, ...events];
    for (const id of this.#eventTopics) this.#send({ t: 'value', id, value: events });
  }

  /** Sends further lines of the logs. */
  log(batch: LogBatch): void {
    this.#send({ t: 'value', id: this.#logTopic, value: batch });
  }

  /** Sends the current state of a run. */
  run(run: RunView): void {
    this.#runs.set(run.id, run);
    for (const [id, of] of this.#watched) if (of === run.id) this.#send({ t: 'value', id, value: run });
  }

  /** Sends a run that the page did not start: its current state, and a list of runs that contains it. */
  listRun(run: RunView): void {
    this.run(run);
    for (const id of this.#runsTopics) this.#send({ t: 'value', id, value: [run] });
  }

  /** Sends the list of labs. */
  labs(labs: readonly LabSummary[]): void {
    for (const id of this.#labsTopics) this.#send({ t: 'value', id, value: labs });
  }

  /** Sends the walkthrough of the lab. */
  walkthrough(view: WalkthroughView | null): void {
    this.#walkthrough = view;
    for (const id of this.#walkthroughTopics) this.#send({ t: 'value', id, value: view });
  }

  /** Sends the walkthroughs that can be started. */
  walkthroughs(cards: readonly WalkthroughCard[]): void {
    for (const id of this.#cardTopics) this.#send({ t: 'value', id, value: cards });
  }

  /** Sends the time at which the lab's recording began, or null if it is not being recorded. */
  recording(since: number | null): void {
    for (const id of this.#recordingTopics) this.#send({ t: 'value', id, value: since });
  }

  /** Sends the value of a topic that has no method here, also to later subscribers. */
  send(topic: TopicName, value: unknown): void {
    this.#values.set(topic, value);
    for (const [id, name] of this.#others) if (name === topic) this.#send({ t: 'value', id, value });
  }

  /** Sends the state of all open terminals. */
  shells(state: TerminalInfo['state']): void {
    for (const [id, of] of this.#terminalTopics) this.#send({ t: 'value', id, value: { ...this.#info(of), state } });
  }

  /** Ends the shells of all terminals, as the removal of their nodes does. */
  exitShells(): void {
    this.shells('closed');
    for (const id of this.#streams.keys()) this.#send({ t: 'end', id, error: null });
    this.#streams.clear();
  }

  /** Prints text in a terminal. */
  print(terminalId: string, text: string): void {
    const terminal = this.terminals.get(terminalId);
    if (terminal === undefined) return;
    terminal.screen += text;
    for (const [id, of] of this.#streams) if (of === terminalId) this.#bytes(id, text);
  }

  #send(frame: ServerFrame): void {
    this.#socket?.send(JSON.stringify(frame));
  }

  #bytes(id: number, text: string): void {
    const bytes = Buffer.from(text);
    const head = Buffer.alloc(4);
    head.writeUInt32BE(id);
    this.#socket?.send(Buffer.concat([head, bytes]));
  }

  #receive(message: string | Buffer): void {
    if (typeof message !== 'string') {
      const terminalId = this.#streams.get(message.readUInt32BE(0)) ?? '';
      const text = message.subarray(4).toString();
      this.calls.push({ name: 'typed', input: { node: this.terminals.get(terminalId)?.node, text } });
      this.print(terminalId, text.replaceAll('\r', '\r\n'));
      return;
    }
    const frame = JSON.parse(message) as ClientFrame;
    if (frame.t === 'ping') {
      if (!this.#withholdsPongs) this.#send({ t: 'pong' });
    } else if (frame.t === 'call') this.#call(frame.id, frame.name, frame.input as Record<string, string>);
    else if (frame.t === 'sub') this.#subscribe(frame.id, frame.name, frame.input as Record<string, string>);
    else if (frame.t === 'ack') this.acked.set(frame.id, (this.acked.get(frame.id) ?? 0) + frame.bytes);
    else if (frame.t === 'unsub') {
      this.#lab.delete(frame.id);
      this.#streams.delete(frame.id);
    } else if (frame.t === 'stream') {
      this.#streams.set(frame.id, frame.terminalId);
      this.#bytes(frame.id, this.terminals.get(frame.terminalId)?.screen ?? '');
    }
  }

  /** Stops responding to the page's pings, as a suspended backend does. Returns the function that resumes. */
  withholdPongs(): () => void {
    this.#withholdsPongs = true;
    return () => {
      this.#withholdsPongs = false;
      this.#send({ t: 'pong' });
    };
  }

  #subscribe(id: number, name: string, input: Record<string, string>): void {
    const value = (answer: unknown): void => this.#send({ t: 'value', id, value: answer });
    if (name === 'lab') {
      this.#lab.add(id);
      value(this.#view);
    } else if (name === 'events') {
      this.#eventTopics.add(id);
      value(this.#events);
    } else if (name === 'network') {
      this.networkTopics.add(id);
      if (this.#network !== null) value(this.#network);
    } else if (name === 'engine') value(ready);
    else if (name === 'runs') {
      this.#runsTopics.add(id);
      value([]);
    } else if (name === 'history') {
      this.#others.set(id, name);
      value(this.#values.get(name) ?? this.history);
    } else if (name === 'logs' && 'long' in input) value(this.longLog);
    else if (name === 'logs') {
      this.#logTopic = id;
      value(election());
    } else if (name === 'labs') {
      this.#labsTopics.add(id);
      value([]);
    } else if (name === 'walkthroughs') {
      this.#cardTopics.add(id);
      value([]);
    } else if (name === 'walkthrough') {
      this.#walkthroughTopics.add(id);
      value(this.#walkthrough);
    } else if (name === 'recording') {
      this.#recordingTopics.add(id);
      value(null);
    } else if (name === 'terminal') {
      this.#terminalTopics.set(id, input['terminalId'] ?? '');
      value(this.#info(input['terminalId'] ?? ''));
    } else if (name === 'run' && this.#runs.has(input['runId'] ?? '')) {
      this.#watched.set(id, input['runId'] ?? '');
      value(this.#runs.get(input['runId'] ?? ''));
    } else if (name === 'run') this.#send({ t: 'end', id, error: { code: 'input/unknown', message: 'No such run.' } });
    else {
      this.#others.set(id, name);
      if (this.#values.has(name)) value(this.#values.get(name));
    }
  }

  #info(terminalId: string) {
    const terminal = this.terminals.get(terminalId);
    return {
      terminalId,
      key: terminal?.key ?? '',
      lab: this.#view.name,
      node: terminal?.node ?? '',
      state: 'open',
      title: terminal?.node ?? '',
    };
  }

  #call(id: number, name: string, input: Record<string, string>): void {
    // A terminal reports its size at any moment, so this would get between the calls that a test expects.
    if (name !== 'terminal.resize') this.calls.push({ name, input });
    const ok = (value: unknown): void => this.#send({ t: 'ok', id, value });
    const customHandler = this.answers[name];
    if (customHandler !== undefined) {
      const refuse = (error: WireError): void => this.#send({ t: 'error', id, error });
      return void new Promise((resolve) => resolve(customHandler(input))).then(ok, refuse);
    }
    if (name === 'recipe.list') return ok([recipe, lxdRecipe('lxd')]);
    if (name === 'lab.script') return ok({ script: '#!/bin/sh\nset -eu\ndocker network create microovn-1-mgmt\n' });
    if (name === 'lab.documents') return ok({ request: this.#view.request, documents: [] });
    if (name === 'lab.nodeLines') return ok(createDockerCommandLines('docker').nodeActionTemplates);
    if (name === 'links.preview') return ok({ title: '', lines: ['docker run quorate/net'], buildsImage: false });
    if (name === 'member.previewAdd' || name === 'member.previewRemove') return ok(emptyResizeForecast);
    if (name === 'lab.followUps') return ok([]);
    if (name === 'lab.past') return ok(this.past(Number(input['at'])));
    if (name === 'terminal.busy') return ok({ busy: false, command: '' });
    if (name === 'terminal.list' || name === 'snapshot.list') return ok([]);
    if (name === 'terminal.open') {
      const known = [...this.terminals].find(([, one]) => one.key === input['key'] && one.node === input['node']);
      const terminalId = known?.[0] ?? `t${String(this.terminals.size + 1)}`;
      const node = input['node'] ?? '';
      if (known === undefined)
        this.terminals.set(terminalId, { node, key: input['key'] ?? '', screen: `root@${node}:~# ` });
      return ok(this.#info(terminalId));
    }
    ok(null);
  }
}
