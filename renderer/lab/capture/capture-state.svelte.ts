import { createContext, untrack } from 'svelte';
import type { CaptureRequest, CaptureView } from '../../../shared/model/capture.ts';
import type { PaletteAction } from '../../lib/actions.svelte.ts';
import { savePcap } from '../../lib/save-pcap.ts';
import type { Shell } from '../../lib/shell.svelte.ts';
import type { LabState } from '../lab-state.svelte.ts';
import { captureWords as words } from './words.ts';

/** The views of the dock's Capture tab. */
export const captureViews = ['packets', 'sequence', 'traffic'] as const;

/**
 * The state of a lab's packet capture, which runs in the backend, and of the capture dialog and the dock's Capture tab.
 */
export class CaptureState {
  #capture = $state.raw<CaptureView | null>(null);
  #startProgress = $state.raw<string | null>(null);
  #isSaving = $state(false);
  /** The initial values of the capture dialog, or null while it is closed. */
  dialogPreset = $state.raw<CaptureRequest | null>(null);
  view = $state<(typeof captureViews)[number]>('packets');

  /** @param showTab shows the dock's Capture tab */
  constructor(
    private readonly shell: Shell,
    private readonly lab: Pick<LabState, 'client' | 'name' | 'liveView'>,
    private readonly showTab: () => void,
  ) {}

  get capture(): CaptureView | null {
    return this.#capture;
  }
  /** The progress message while a new capture is starting, otherwise null. */
  get startProgress(): string | null {
    return this.#startProgress;
  }
  get isSaving(): boolean {
    return this.#isSaving;
  }

  /**
   * Subscribes to the lab's capture. The tab is shown for any capture that starts while the lab is open, even if a
   * walkthrough started it. Call it in an `$effect`.
   */
  readonly watch = (): (() => void) => {
    let isInitialUpdate = true;
    return this.lab.client.subscribe('capture', { lab: this.lab.name }, ({ capture, starting }) => {
      const isNewCapture = !isInitialUpdate && capture !== null && capture.id !== untrack(() => this.#capture?.id);
      this.#capture = capture;
      this.#startProgress = starting;
      isInitialUpdate = false;
      if (isNewCapture) this.showTab();
    });
  };

  openDialog(request: CaptureRequest = { nodes: [] }): void {
    this.dialogPreset = request;
  }

  async stop(): Promise<void> {
    await this.shell.awaitOrShowError(this.lab.client.call('capture.stop', { lab: this.lab.name }));
  }

  /** Closes the capture. It remains available under Results. */
  async discard(): Promise<void> {
    await this.shell.awaitOrShowError(this.lab.client.call('capture.discard', { lab: this.lab.name }));
  }

  /** Saves the packets captured so far as a pcap file. */
  async save(): Promise<void> {
    if (this.#capture === null || this.#isSaving) return;
    this.#isSaving = true;
    await this.#savePcapFile(this.#capture);
    this.#isSaving = false;
  }

  #savePcapFile({ id, request }: CaptureView): Promise<void> {
    const nodesInFileName = request.nodes.length <= 2 ? request.nodes : [];
    const fileName = [this.lab.name, ...nodesInFileName].join('-');
    return savePcap(this.shell, fileName, (offset) => this.lab.client.call('capture.file', { id, from: offset }));
  }

  /** Returns the command palette's entries for starting a capture. */
  listPaletteActions(): readonly PaletteAction[] {
    const nodeActions = (this.lab.liveView?.nodes ?? []).map(({ name }): PaletteAction => {
      return {
        id: `capture:${name}`,
        title: words.openDialogForNode(name),
        group: name,
        run: () => this.openDialog({ nodes: [name] }),
      };
    });
    const searchTerms = 'tcpdump wireshark pcap';
    return [
      {
        id: 'capture',
        title: words.openDialog,
        group: this.lab.name,
        keywords: searchTerms,
        run: () => this.openDialog(),
      },
      ...nodeActions,
    ];
  }
}

/** The Svelte context with the open lab's capture state. lab.svelte sets it. */
export const [getCapture, setCapture] = createContext<CaptureState>();
