import { readFileSync } from 'node:fs';
import { hostname, networkInterfaces } from 'node:os';
import type { CommandEnvironment } from './command.ts';
import { findFirstGlobalAddress } from './host-address.ts';

/**
 * Creates the real input, output and environment for a `microovn` command. `close` closes stdin, so that the process
 * can exit.
 */
export function createProcessEnvironment(): CommandEnvironment & { close(): void } {
  const stdinReader = createStdinReader();
  return {
    print: (text) => void process.stdout.write(text),
    printError: (text) => void process.stderr.write(text),
    readLine: stdinReader.readLine,
    readAllStdin: stdinReader.readAll,
    variables: process.env,
    hostName: hostname,
    hostAddress: findHostAddress,
    packageVersion: queryPackageVersion,
    now: () => new Date(),
    close: stdinReader.close,
  };
}

/** Creates a reader that opens stdin only when it is needed, because an open stdin keeps the process running. */
function createStdinReader() {
  let chunks: AsyncIterator<unknown> | null = null;
  let unreadText = '';
  /** Appends the next chunk to `unreadText`. Returns false at the end of the input. */
  const readChunk = async () => {
    chunks ??= process.stdin.setEncoding('utf8')[Symbol.asyncIterator]();
    const { done, value } = await chunks.next();
    if (!done) unreadText += String(value);
    return !done;
  };
  const takeUnreadText = (length: number) => {
    const taken = unreadText.slice(0, length);
    unreadText = unreadText.slice(length);
    return taken;
  };
  return {
    readLine: async () => {
      while (!unreadText.includes('\n')) {
        const hasMore = await readChunk();
        if (!hasMore) return unreadText === '' ? null : takeUnreadText(unreadText.length);
      }
      return takeUnreadText(unreadText.indexOf('\n') + 1).replace(/\r?\n$/, '');
    },
    readAll: async () => {
      while (await readChunk());
      return takeUnreadText(unreadText.length);
    },
    close: () => {
      if (chunks !== null) process.stdin.destroy();
    },
  };
}

/**
 * Returns the node's management address from QUORATE_MGMT. If no interface has it, returns the address that MicroOVN
 * would choose: the first global one. That choice is only a fallback, because a node has two networks, and the order of
 * its interfaces changes when one is reconnected.
 */
function findHostAddress(): string | null {
  const interfaces = Object.entries(networkInterfaces()).map(([name, addresses = []]) => ({
    index: readInterfaceIndex(name),
    addresses: addresses.map(({ address }) => address),
  }));
  // Remove the prefix length, such as `/24`.
  const managementAddress = process.env['QUORATE_MGMT']?.replace(/\/.*$/, '');
  const allAddresses = interfaces.flatMap(({ addresses }) => addresses);
  return allAddresses.find((address) => address === managementAddress) ?? findFirstGlobalAddress(interfaces);
}

function readInterfaceIndex(name: string): number {
  try {
    return Number(readFileSync(`/sys/class/net/${name}/ifindex`, 'utf8'));
  } catch {
    // The interface has disappeared in the meantime, so it sorts last.
    return Infinity;
  }
}

async function queryPackageVersion(name: string): Promise<string> {
  const { execFile } = await import('node:child_process');
  return new Promise((resolve) => {
    execFile('dpkg-query', ['--show', '--showformat=${Version}', name], (error, stdout) => {
      resolve(error === null && stdout !== '' ? stdout : 'unknown');
    });
  });
}
