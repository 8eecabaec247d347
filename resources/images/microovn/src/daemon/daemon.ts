import { chmodSync, rmSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import { type ControlRequest, DATABASE_ERROR_MESSAGES, type ReadyResponse } from '../api.ts';
import { stopClusterProcess } from './cluster-process.ts';
import { ClusterServer } from './cluster-server.ts';
import { createControlHandlers } from './control-server.ts';
import {
  bootstrapMicroOvnCluster,
  FormationError,
  joinMicroOvnCluster,
  rollBackUnfinishedFormation,
} from './formation.ts';
import { loadIdentity } from './identity.ts';
import { keepLogsSmall } from './log-files.ts';
import { NodeMember } from './node-member.ts';
import type { MicroOvnPaths } from './paths.ts';
import { createForciblyRemovedError, DaemonApiError, describeThrownValue } from './refusal.ts';
import { renewCertificates, renewCertificatesDaily } from './renewal.ts';
import { makeFolders, resetNode } from './reset.ts';
import { createRestListener, type RestHandler } from './rest.ts';
import { writeDaemonLog } from './log.ts';
import { logSecurityEvent } from './security-log.ts';
import { runTypedCommand, TYPED_COMMAND_PATH } from './typed-command.ts';

/**
 * The MicroOVN daemon (`microovnd`) of a node. It serves the `microovn` command, both before and after the node becomes
 * a cluster member.
 */
export class Daemon {
  #member: NodeMember | null = null;
  /** Whether a bootstrap, join or removal is running. */
  #isBusy = false;
  #isExiting = false;
  readonly #startedAt = Date.now();
  #server: Server | null = null;

  /** @param electionTimer the Raft election timer of new NB and SB databases, in milliseconds */
  constructor(
    private readonly paths: MicroOvnPaths,
    private readonly electionTimerMs: number,
  ) {}

  /**
   * Starts the daemon. It first rolls back a bootstrap or join that was interrupted. If the node has a stored identity,
   * it is a member, and resumes that role.
   */
  async start(): Promise<void> {
    makeFolders(this.paths);
    keepLogsSmall(this.paths.logDir);
    new ClusterServer(this.paths).resume();
    await rollBackUnfinishedFormation(this.paths, this.#getMemberSettings());
    const identity = loadIdentity(this.paths);
    if (identity !== null) {
      const member = new NodeMember(this.paths, identity, this.#getMemberSettings());
      this.#member = member;
      await member.listen();
      void member.announceStart().catch((error: unknown) => writeDaemonLog(`announce: ${describeThrownValue(error)}`));
      member.startEnabledServices();
      renewCertificates(member);
      renewCertificatesDaily(member);
    }
    await this.#serveControlSocket();
  }

  /**
   * Returns this node's membership.
   * @throws DaemonApiError 503 if this node is not a member, 409 if others have removed it by force
   */
  requireMember(): NodeMember {
    const member = this.requireMemberEvenIfRemoved();
    if (member.wasRemovedByForce) throw createForciblyRemovedError(member.identity.name);
    return member;
  }

  /**
   * Like `requireMember`, but works even if others have removed this node by force.
   * @throws DaemonApiError 503 if this node is not a member
   */
  requireMemberEvenIfRemoved(): NodeMember {
    if (this.#member === null) throw new DaemonApiError(503, DATABASE_ERROR_MESSAGES.uninitialised);
    return this.#member;
  }

  /**
   * Reports the state of the cluster database. Without a connection to it, the state is `starting` for the daemon's
   * first 10 seconds, and then `offline`.
   */
  getReadiness(): ReadyResponse {
    const member = this.#member;
    if (member === null) return { database: 'uninitialised', name: null, address: null };
    const hasJustStarted = Date.now() - this.#startedAt < 10_000;
    const stateWithoutConnection = hasJustStarted ? 'starting' : 'offline';
    const isConnected = member.database.contents !== null;
    const database = isConnected ? 'online' : stateWithoutConnection;
    return { database, name: member.identity.name, address: member.identity.address };
  }

  /**
   * Bootstraps a new cluster, or joins an existing one. A `FormationError` means that this failed after it had changed
   * the node, so the node is reset.
   */
  async bootstrapOrJoin(request: ControlRequest): Promise<void> {
    if (this.#member !== null || this.#isBusy)
      throw new DaemonApiError(503, 'Unable to initialize cluster: Database is online');
    this.#isBusy = true;
    try {
      const settings = this.#getMemberSettings();
      const member =
        request.action === 'bootstrap'
          ? await bootstrapMicroOvnCluster(this.paths, request, settings)
          : await joinMicroOvnCluster(this.paths, request, settings);
      this.#member = member;
      if (request.action === 'join') logSecurityEvent('authz_admin', { action: 'cluster_join' });
      renewCertificatesDaily(member);
    } catch (error) {
      if (error instanceof FormationError) await resetNode(this.paths);
      throw error instanceof FormationError ? new DaemonApiError(500, error.message) : error;
    } finally {
      this.#isBusy = false;
    }
  }

  /** Called when this node has left its cluster. Resets the node and exits, after which runit starts a new daemon. */
  resetAndExit(): void {
    if (this.#isExiting) return;
    this.#isExiting = true;
    // Wait one turn of the event loop, so that the response is sent first.
    setImmediate(() => {
      this.#member?.close();
      resetNode(this.paths)
        .then(() => process.exit(0))
        .catch((error: unknown) => {
          writeDaemonLog(`reset: ${describeThrownValue(error)}`);
          process.exit(1);
        });
    });
  }

  /** Stops serving, and stops the server of the cluster database. OVN's services keep running. */
  async stop(): Promise<void> {
    this.#server?.close();
    rmSync(this.paths.controlSocket, { force: true });
    this.#member?.close();
    await stopClusterProcess(this.paths);
  }

  #getMemberSettings() {
    return { electionTimer: this.electionTimerMs, onRemoved: () => this.resetAndExit() };
  }

  /** Serves the control socket: the REST interface, and whole `microovn` command lines at `TYPED_COMMAND_PATH`. */
  async #serveControlSocket(): Promise<void> {
    rmSync(this.paths.controlSocket, { force: true });
    const routes = createControlHandlers(this) as unknown as Readonly<Record<string, RestHandler>>;
    const handleRest = createRestListener(routes);
    const server = createServer((request, response) => {
      if (request.url === TYPED_COMMAND_PATH) void runTypedCommand(request, response);
      else handleRest(request, response);
    });
    await new Promise<void>((resolve, reject) => {
      server.once('error', reject);
      server.listen(this.paths.controlSocket, resolve);
    });
    chmodSync(this.paths.controlSocket, 0o660);
    this.#server = server;
  }
}
