import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { formatDataCounts, type OmittedData } from '../../../../shared/model/data.ts';
import { sanitiseInput } from '../../../../shared/text/printable.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import { commandsStep, nodeCommand } from '../../../core/recipes/commands.ts';
import {
  withLoadLock,
  type DataLoad,
  type DataServer,
  type LoadContext,
  type RecipeData,
} from '../../../core/recipes/data/data.ts';
import type { NodeCommand, Operator, Step, StepOf } from '../../../core/steps/step.ts';
import { hasNoLeader } from '../health.ts';
import { northbound } from '../info.ts';
import { buildOvsdbDumpArgv } from '../ovsdb-replica-comparer.ts';
import type { OvnProgramPrefix } from '../workloads/workload.ts';
import type { OvsdbContents } from './contents.ts';
import { fetchNorthboundFile } from './fetch-file.ts';
import { addLoadedMarker } from './loaded-marker.ts';
import { parseLabBackup, parseUserNorthbound, type NorthboundFile } from './read-northbound.ts';
import { isClusteredFile } from './records.ts';
import { parseOvsdbFile } from './read-database.ts';
import { buildRestoreScript } from './restore-script.ts';
import type { LabConfig } from '../../../../shared/model/request.ts';
import { replaceSiteSettings } from './site-settings.ts';
import { countNorthboundObjects, estimateLoadMemoryMiB } from './size.ts';
import { dropUnsupportedRows } from './unsupported-rows.ts';

/** The settings for saving and loading data that differ between OVN recipes. */
interface NorthboundDataOptions {
  /** The memory that a node uses with an empty Northbound. */
  readonly idleMiB: number;
  readonly socketPath?: string;
  readonly databaseFile?: string;
  readonly programPrefix?: OvnProgramPrefix;
}

/** The timeout of the restore transaction, and separately of the wait for ovn-northd. */
const timeoutSeconds = 300;

const northdTimeoutExplanation = {
  message: 'ovn-northd has not confirmed that the Southbound has the new network.',
  fix: "Look at the lab's headline. If a Raft database keeps electing, its servers are too busy for their election timer: use a lab with `--set electionTimer=16000`.",
};

const procedureStep = (id: string, title: string, run: StepOf<'procedure'>['run']): Step => ({
  kind: 'procedure',
  id,
  title,
  timeout: timeoutSeconds * 1000,
  run,
});

/**
 * Implements saving and loading a lab's data for OVN recipes, with `ovsdb-client backup` and `restore` of the
 * Northbound. `save` returns a backup. `check` reads a user's file, adapts it to the lab, and returns a description of
 * it together with the plan that loads it. A restore is a single transaction.
 */
export function northboundData({
  idleMiB,
  socketPath = '/var/run/ovn/ovnnb_db.sock',
  databaseFile = '/var/lib/ovn/ovnnb_db.db',
  programPrefix = '',
}: NorthboundDataOptions): RecipeData {
  const readBackup = (node: string, operator: Operator) =>
    operator.runWithLargeOutput(nodeCommand(node, ...buildOvsdbDumpArgv(northbound, socketPath)));
  const readCurrentContents = async ({ workspace, operator }: DataServer) =>
    parseLabBackup(await readBackup(workspace.node, operator));

  function buildRestoreCommand(node: string, contents: OvsdbContents, loadId: string): NodeCommand {
    contents.editRows('NB_Global', (row) => addLoadedMarker(row, loadId));
    const text = contents.toFile();
    // With `--no-leader-only`, a server that has meanwhile lost its leadership forwards the transaction.
    const argv = [`${programPrefix}ovsdb-client`, '--no-leader-only', 'restore', `unix:${socketPath}`];
    const script = buildRestoreScript({ argv, expectedBytes: Buffer.byteLength(text), databaseFile, loadId });
    return { ...withLoadLock(nodeCommand(node, 'sh', '-c', script)), input: { name: 'northbound-for-lab.db', text } };
  }

  const syncStep = (node: string) =>
    commandsStep(
      'sync',
      'Wait until ovn-northd has updated the Southbound',
      [
        [
          nodeCommand(
            node,
            `${programPrefix}ovn-nbctl`,
            `--db=unix:${socketPath}`,
            '--no-leader-only',
            '--wait=sb',
            'sync',
          ),
        ],
      ],
      {
        timeout: timeoutSeconds * 1000,
        isTemporaryRefusal: hasNoLeader,
        explainFailure: () => northdTimeoutExplanation,
      },
    );

  /** Plans a load on the node whose server accepts writes. The present Northbound is backed up first. */
  function planLoad(context: LoadContext, newContents: OvsdbContents): DataLoad {
    const node = context.writableNode;
    const replaceStep = procedureStep(
      'restore',
      "Replace the Northbound, and keep the lab's settings",
      async (operator) => {
        const previousBackup = await readBackup(node, operator);
        // Store the backup, and record that the replacement begins, in case this run is interrupted.
        await context.backupFile.write([Buffer.from(previousBackup)]);
        await context.recordReplacementBegun(true);
        await operator.run(buildRestoreCommand(node, newContents, context.backupFile.id));
        return formatDataCounts(countNorthboundObjects(newContents));
      },
    );
    return { prepare: [], replace: [replaceStep], verify: [syncStep(node)] };
  }

  return {
    database: northbound.id,
    accepts: ['archives'],
    // The server's own file has every earlier transaction, and can be several times as large as a backup.
    convertReplacedData: async (content) => [
      Buffer.from(parseOvsdbFile(await buffer(Readable.from(content))).toFile()),
    ],
    save: async (server) => {
      const contents = await readCurrentContents(server);
      const format = `standalone database, schema ${contents.schema.version}`;
      return {
        format,
        has: countNorthboundObjects(contents),
        leftOut: [],
        notes: [],
        content: [Buffer.from(contents.toFile())],
      };
    },
    check: async (server, { fileNamesText }) => {
      const file = await fetchNorthboundFile(server, fileNamesText);
      const labContents = await readCurrentContents(server);
      const { contents, format, leftOut } = adaptFileToLab(labContents, file, server.lab.request.config);
      const description = {
        ...file.description,
        format,
        has: countNorthboundObjects(contents),
        replaces: countNorthboundObjects(labContents),
        leftOut: [...leftOut, ...file.description.leftOut],
        memoryMiB: idleMiB + estimateLoadMemoryMiB(contents, labContents),
      };
      return { description, plan: (context) => planLoad(context, contents) };
    },
  };
}

/**
 * Adapts a user's file to a lab: converts it to the lab's schema, and replaces the settings of the site that the file
 * came from with the lab's. Returns the contents to load, a description of the file's format, and what was left out.
 * @throws LabError 'input/invalid'
 */
export function adaptFileToLab(
  labContents: OvsdbContents,
  file: NorthboundFile,
  config: LabConfig = {},
): { readonly contents: OvsdbContents; readonly format: string; readonly leftOut: readonly OmittedData[] } {
  const labVersion = labContents.schema.version;
  const contents = parseUserNorthbound(file);
  const { version } = contents.schema;
  const storageKind = isClusteredFile(file.content) ? 'clustered' : 'standalone';
  const format = `${storageKind} database, schema ${version}${version === labVersion ? '' : `, converted to ${labVersion}`}`;
  const droppedNames = [...contents.convertToSchema(labContents.schema), ...dropUnsupportedRows(contents)].map(
    sanitiseInput,
  );
  const omittedBySchema =
    droppedNames.length === 0 ? [] : [{ what: formatList(droppedNames), why: `Not in the schema ${labVersion}.` }];
  return { contents, format, leftOut: [...replaceSiteSettings(contents, labContents, config), ...omittedBySchema] };
}
