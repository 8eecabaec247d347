import type { WireError } from '../errors.ts';
import type { LabView } from '../model/lab.ts';
import type { BackendClient } from './client.ts';

/**
 * Calls back with each view of a lab, like the topic `lab`, and continues when a lab with the same name is deployed
 * after the first one was destroyed.
 * @param onEnd called each time it is destroyed
 * @returns a function that stops this
 */
export function followLab(
  client: Pick<BackendClient, 'subscribe'>,
  lab: string,
  onView: (view: LabView) => void,
  onEnd: (error: WireError | null) => void,
  options: { readonly boundPortsOnly?: boolean } = {},
): () => void {
  let isOpen = true;
  let stopLab = () => {};
  let stopList = () => {};
  const watch = () => {
    stopLab = client.subscribe('lab', { lab, ...options }, onView, (error) => {
      onEnd(error);
      if (isOpen) waitForNext();
    });
  };
  const waitForNext = () => {
    // The list can still contain the destroyed lab, so wait until it has been absent once.
    let isGone = false;
    stopList = client.subscribe('labs', {}, (labs) => {
      if (!labs.some(({ name }) => name === lab)) isGone = true;
      else if (isGone) {
        stopList();
        watch();
      }
    });
  };
  watch();
  return () => {
    isOpen = false;
    stopLab();
    stopList();
  };
}
