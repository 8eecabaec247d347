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
  let isFollowing = true;
  let unsubscribeFromLab = () => {};
  let unsubscribeFromLabList = () => {};
  let followedId: string | undefined;
  const passView = (view: LabView) => {
    followedId = view.labId ?? followedId;
    onView(view);
  };
  const watch = () => {
    unsubscribeFromLab = client.subscribe('lab', { lab, ...options }, passView, (error) => {
      onEnd(error);
      if (isFollowing) waitForRedeploy();
    });
  };
  const waitForRedeploy = () => {
    // The list of labs can still contain the destroyed lab. So the name only counts as a new lab after it has been
    // absent once, or with another id.
    let hasBeenAbsent = false;
    unsubscribeFromLabList = client.subscribe('labs', {}, (labs) => {
      const listed = labs.find(({ name }) => name === lab);
      if (listed === undefined) hasBeenAbsent = true;
      else if (hasBeenAbsent || (followedId !== undefined && (listed.labId ?? followedId) !== followedId)) {
        unsubscribeFromLabList();
        watch();
      }
    });
  };
  watch();
  return () => {
    isFollowing = false;
    unsubscribeFromLab();
    unsubscribeFromLabList();
  };
}
