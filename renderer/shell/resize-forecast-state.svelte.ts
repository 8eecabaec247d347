import { toWireError, type WireError } from '../../shared/errors.ts';
import type { ResizeForecast } from '../../shared/model/resize-forecast.ts';

/** How often the forecast is renewed, so that an open dialog follows the lab, e.g. after its refusal was repaired. */
const renewalIntervalMs = 2000;

/** The forecast in the dialogs that add and remove a node, or the reason why the change would be refused. */
export class ResizeForecastState {
  forecast = $state.raw<ResizeForecast | null>(null);
  error = $state.raw<WireError | null>(null);

  /** Whether the change may be started: it was forecast, or only the forecast has failed. Reactive. */
  get canStart(): boolean {
    return this.error === null ? this.forecast !== null : this.error.code !== 'input/invalid';
  }

  /** Requests the forecast until the returned function is called. Call it in an `$effect`. */
  follow(request: (signal: AbortSignal) => Promise<ResizeForecast>): () => void {
    const controller = new AbortController();
    let timer: ReturnType<typeof setTimeout> | undefined;
    const show = (forecast: ResizeForecast | null, error: WireError | null) => {
      if (controller.signal.aborted) return;
      this.forecast = forecast;
      // An equal error is kept, so that a screen reader does not announce it again.
      if (JSON.stringify(error) !== JSON.stringify(this.error)) this.error = error;
      timer = setTimeout(renew, renewalIntervalMs);
    };
    const renew = () =>
      void request(controller.signal).then(
        (forecast) => show(forecast, null),
        (thrown: unknown) => show(null, toWireError(thrown)),
      );
    renew();
    return () => {
      controller.abort();
      clearTimeout(timer);
    };
  }
}
