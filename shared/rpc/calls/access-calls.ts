import * as v from 'valibot';
import { downloadRequest, type DownloadPart, type OpenedDownload } from '../../model/download.ts';
import { forwardRequest, type ForwardChoices, type ForwardView } from '../../model/forward.ts';
import { remoteRequest, type AddedRemote } from '../../model/remote.ts';
import { labNameInput } from '../names.ts';

const idInput = v.strictObject({ id: v.string() });

/** The calls that give the user's computer access to a lab's ports and files, and to a remote cluster. */
export const accessCalls = {
  'forward.choices': labNameInput,
  /** Opens a forward. It lasts until `forward.close`, or until its lab or the backend ends. */
  'forward.open': forwardRequest,
  /** Closes a forward and its connections. Does nothing if it has already ended. */
  'forward.close': idInput,
  /** Begins to copy a file or a folder out of a node. `download.read` and `download.close` follow. */
  'download.open': downloadRequest,
  'download.read': idInput,
  'download.close': idInput,
  'remote.add': remoteRequest,
} as const;

/** The results of {@link accessCalls}. */
export interface AccessOutputs {
  'forward.choices': ForwardChoices;
  'forward.open': ForwardView;
  'forward.close': void;
  'download.open': OpenedDownload;
  'download.read': DownloadPart;
  'download.close': void;
  'remote.add': AddedRemote;
}
