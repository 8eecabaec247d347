import type { Dialect } from '../dialect.ts';

/** Shell lines that break the member on which they run, as its operators do. */
export function breaksOf({ client, admin, service, folder, localDatabase }: Dialect) {
  const global = `${folder}/database/global`;
  const start = `sv -w 30 start ${service}`;
  // For a daemon that may end at once. `start` fails unless it happens to see it running.
  const tryToStart = `sv up ${service}`;
  const crash = `sv kill ${service}`;
  // Without a majority, the daemon ignores SIGTERM.
  const stop = `{ sv -w 15 stop ${service} || sv -w 1 force-stop ${service} || sv -w 10 stop ${service}; }`;
  const moveTo = (place: string) => `${stop} && mv ${global} ${place}/ && ln -s ${place}/global ${global}`;
  const fill = '{ cat /dev/zero >/dev/shm/fill; truncate -s -2M /dev/shm/fill; }';
  const newPair = (name: string) =>
    `openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:secp384r1 -nodes -days 30 -subj /CN=other -keyout ${folder}/${name}.key -out ${folder}/${name}.crt`;
  const fingerprint = `$(openssl x509 -in ${folder}/server.crt -outform der | sha256sum | cut -c1-64)`;
  const ready = `${admin.join(' ')} waitready --timeout=45`;
  return {
    stop,
    start,
    crash,
    ready,
    /** `/dev/shm` of a node has 64 MiB. The daemon starts without a segment. */
    fullDisk: `${moveTo('/dev/shm')} && ${fill} && ${start}`,
    /** The daemon has its segments already. */
    fillingDisk: `${moveTo('/dev/shm')} && ${start} && ${ready} && timeout 30 sh -c 'until [ -e ${global}/open-3 ]; do sleep 0.3; done' && ${fill}`,
    freeDisk: 'rm /dev/shm/fill',
    /** These four need a lab with `instances=true`. */
    noInodes: `mount -t tmpfs -o nr_inodes=64 small /mnt && ${moveTo('/mnt')} && ! touch $(seq -f /mnt/fill-%g 64) && ${tryToStart}`,
    freeInodes: 'rm /mnt/fill-*',
    readOnly: `${stop} && mount -o bind,ro ${global}/ ${global}/ && ${tryToStart}`,
    writable: `umount ${global}/`,
    /** The command removes the certificate, and may then fail to tell the others. */
    untrusted: `{ timeout 20 ${client} config trust remove ${fingerprint} || :; }`,
    // Once a member is distrusted, a removal is stored but cannot be announced to the others.
    allUntrusted: `for one in $(${client} config trust list -f json | jq -r '.[].fingerprint'); do timeout 20 ${client} config trust remove $one || :; done`,
    otherServerCertificate: `${newPair('server')} && ${crash}`,
    expiredServerCertificate: `cd ${folder} && openssl x509 -in server.crt -signkey server.key -days 0 -out expired.crt && mv expired.crt server.crt && ${crash}`,
    otherClusterCertificate: `${newPair('cluster')} && ${crash}`,
    otherAddress: 'ip address del $QUORATE_MGMT/24 dev eth0 && ip address add ${QUORATE_MGMT%.*}.99/24 dev eth0',
    otherAddressSetting: `sqlite3 -cmd '.timeout 5000' ${localDatabase} "UPDATE config SET value = '\${QUORATE_MGMT%.*}.99:8443' WHERE key = 'cluster.https_address'" && ${crash}`,
    clientPortBlocked: `${client} config set core.https_address :9443 && iptables -A INPUT -p tcp --dport 9443 -j REJECT`,
    clusterPortBlocked: 'iptables -A INPUT -i eth0 -p tcp --dport 8443 -j DROP',
    /**
     * A daemon that starts then waits for the upgrade of these members. Unlike the API, `sql` does not wait for another
     * transaction.
     */
    outdated: (members: string) =>
      `for try in 1 2 3 4 5; do timeout 20 ${admin.join(' ')} sql global "UPDATE nodes SET schema = schema - 1 WHERE ${members}" && exit; sleep 1; done; exit 1`,
    openPorts: 'iptables -F INPUT',
    damaged: `${stop} && for file in ${global}/0*; do truncate -s 100 $file; done && ${tryToStart}`,
  } as const;
}
