import { createContext, untrack } from 'svelte';
import type { CaptureRequest, CaptureView } from '../../../shared/model/capture.ts';
import type { Action } from '../../lib/actions.svelte.ts';
import { savePcap } from '../../lib/save-pcap.ts';
import type { Shell } from '../../lib/shell.svelte.ts';
import type { LabState } from '../lab-state.svelte.ts';
import { captureWords as words } from './words.ts';

export const captureViews = ['packets', 'sequence', 'traffic'] as const;

/** The capture of a lab, which runs in the backend, and what its tab shows. */
export class CaptureState {
  #capture = $state.raw<CaptureView | null>(null);
  #starting = $state.raw<string | null>(null);
  #isSaving = $state(false);
  /** What the open dialog began with. Null while it is closed. */
  asked = $state.raw<CaptureRequest | null>(null);
  view = $state<(typeof captureViews)[number]>('packets');

  /** @param bringUp shows the tab */
  constructor(
    private readonly shell: Shell,
    private readonly lab: Pick<LabState, 'client' | 'name' | 'live'>,
    private readonly bringUp: () => void,
  ) {}

  get capture(): CaptureView | null {
    return this.#capture;
  }
  /** What a new capture is waiting for. */
  get starting(): string | null {
    return this.#starting;
  }
  get isSaving(): boolean {
    return this.#isSaving;
  }

  /** A capture that begins while the lab is open is shown, also if a walkthrough has started it. */
  readonly watch = (): (() => void) => {
    let isFirst = true;
    return this.lab.client.subscribe('capture', { lab: this.lab.name }, ({ capture, starting }) => {
      const isNew = !isFirst && capture !== null && capture.id !== untrack(() => this.#capture?.id);
      [this.#capture, this.#starting, isFirst] = [capture, starting, false];
      if (isNew) this.bringUp();
    });
  };

  /** Opens the dialog. */
  open(request: CaptureRequest = { nodes: [] }): void {
    this.asked = request;
  }

  async stop(): Promise<void> {
    await this.shell.attempt(this.lab.client.call('capture.stop', { lab: this.lab.name }));
  }

  /** Results keeps it. */
  async discard(): Promise<void> {
    await this.shell.attempt(this.lab.client.call('capture.discard', { lab: this.lab.name }));
  }

  /** Saves the packets so far. */
  async save(): Promise<void> {
    if (this.#capture === null || this.#isSaving) return;
    this.#isSaving = true;
    await this.shell.attempt(this.#save(this.#capture));
    this.#isSaving = false;
  }

  #save({ id, request }: CaptureView): Promise<void> {
    const name = [this.lab.name, ...(request.nodes.length <= 2 ? request.nodes : [])].join('-');
    return savePcap(name, (from) => this.lab.client.call('capture.file', { id, from }));
  }

  /** For the palette. */
  actions(): readonly Action[] {
    const nodes = (this.lab.live?.nodes ?? []).map(({ name }): Action => {
      return { id: `capture:${name}`, title: words.on(name), group: name, run: () => this.open({ nodes: [name] }) };
    });
    const also = 'tcpdump wireshark pcap';
    return [{ id: 'capture', title: words.item, group: this.lab.name, also, run: () => this.open() }, ...nodes];
  }
}

export const [getCapture, setCapture] = createContext<CaptureState>();
