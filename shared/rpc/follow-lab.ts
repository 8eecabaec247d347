import type { WireError } from '../errors.ts';
import type { LabView } from '../model/lab.ts';
import type { BackendClient } from './client.ts';

/**
 * Calls back with each view of a lab, like the topic `lab`. If the lab is destroyed and another is deployed under the
 * same name, it continues with that one.
 * @param onEnd called each time the lab is destroyed
 * @returns a function that unsubscribes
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
    let hasBeenAbsent = false;
    stopList = client.subscribe('labs', {}, (labs) => {
      if (!labs.some(({ name }) => name === lab)) hasBeenAbsent = true;
      else if (hasBeenAbsent) {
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
