import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { findFreePort } from '@rfs/base/network';
import { DaemonProcess, NamenodeProcess, runRfs, until } from './cluster/index.js';

const PLACEMENT = 'org.apache.hadoop.hdfs.server.blockmanagement';

/**
 * Keys that these programs write for a cluster with HA, besides the addresses, and those that have no effect in rfs. ROOT stands
 * for the directory of the test, and NODE for the name of a namenode.
 */
const DISTRIBUTIONS = {
  Ambari: {
    settings: `dfs.internal.nameservices=main dfs.namenode.name.dir=ROOT/NODE/a,ROOT/NODE/b dfs.namenode.name.dir.restore=true
      dfs.support.append=true dfs.webhdfs.enabled=true dfs.datanode.failed.volumes.tolerated=0 dfs.hosts.exclude=ROOT/exclude
      manage.include.files=false dfs.namenode.checkpoint.dir=ROOT/secondary dfs.namenode.checkpoint.period=21600
      dfs.namenode.checkpoint.txns=1000000 dfs.replication.max=50 dfs.heartbeat.interval=3 dfs.https.port=50470
      dfs.namenode.safemode.threshold-pct=0.999 dfs.datanode.balance.bandwidthPerSec=6250000 dfs.datanode.du.reserved=1073741824
      dfs.blockreport.initialDelay=120 dfs.datanode.max.transfer.threads=1024 fs.permissions.umask-mode=022
      dfs.permissions.superusergroup=hdfs dfs.namenode.handler.count=100 dfs.block.access.token.enable=true
      dfs.datanode.data.dir.perm=750 dfs.namenode.accesstime.precision=0 dfs.cluster.administrators=hdfs
      dfs.namenode.avoid.read.stale.datanode=true dfs.namenode.avoid.write.stale.datanode=true
      dfs.namenode.write.stale.datanode.ratio=1.0f dfs.journalnode.edits.dir=/grid/0/hdfs/journal dfs.http.policy=HTTP_ONLY
      dfs.client.read.shortcircuit=true dfs.domain.socket.path=ROOT/dn_socket dfs.client.read.shortcircuit.streams.cache.size=4096
      dfs.namenode.startup.delay.block.deletion.sec=3600 dfs.namenode.fslock.fair=false dfs.content-summary.limit=5000
      dfs.namenode.shared.edits.dir=qjournal://a:8485;b:8485;c:8485/main dfs.ha.fencing.methods=shell(/bin/true)
      dfs.ha.automatic-failover.enabled=true ipc.server.tcpnodelay=true fs.trash.interval=360`,
    withoutEffect: 'dfs.namenode.checkpoint.dir dfs.namenode.name.dir.restore',
  },
  'Cloudera Manager': {
    settings: `dfs.namenode.name.dir.main.nn1=file://ROOT/nn1 dfs.namenode.name.dir.main.nn2=file://ROOT/nn2
      dfs.namenode.name.dir.main.nn3=file://ROOT/nn3 dfs.namenode.servicerpc-address.main.nn1=localhost:0
      dfs.ha.automatic-failover.enabled.main=true dfs.namenode.shared.edits.dir.main.nn1=qjournal://a:8485/main
      ha.zookeeper.quorum=a:2181 dfs.namenode.service.handler.count=30 dfs.namenode.acls.enabled=true dfs.thrift.threads.max=20
      dfs.namenode.invalidate.work.pct.per.iteration=0.32 dfs.namenode.replication.work.multiplier.per.iteration=10
      dfs.namenode.replication.max-streams=20 dfs.namenode.replication.max-streams-hard-limit=40
      dfs.namenode.maintenance.replication.min=1 dfs.namenode.snapshot.capture.openfiles=true dfs.encrypt.data.transfer.algorithm=3des
      dfs.namenode.ec.system.default.policy=RS-6-3-1024k dfs.datanode.max.locked.memory=65536
      dfs.datanode.hdfs-blocks-metadata.enabled=true dfs.client.read.shortcircuit=false dfs.domain.socket.path=/var/run/none/dn
      dfs.client.use.legacy.blockreader=false dfs.client.domain.socket.data.traffic=false hadoop.ssl.enabled=false
      dfs.block.replicator.classname=${PLACEMENT}.BlockPlacementPolicyDefault hadoop.security.auth_to_local=DEFAULT
      hadoop.security.group.mapping=org.apache.hadoop.security.ShellBasedUnixGroupsMapping hadoop.rpc.protection=authentication
      hadoop.security.instrumentation.requires.admin=false io.file.buffer.size=65536 fs.trash.interval=1`,
    withoutEffect: 'dfs.datanode.hdfs-blocks-metadata.enabled dfs.domain.socket.path',
  },
  Stackable: {
    settings: `dfs.ha.namenode.id=NODE dfs.namenode.name.dir=ROOT/unused dfs.namenode.name.dir.main.nn1=ROOT/nn1
      dfs.namenode.name.dir.main.nn2=ROOT/nn2 dfs.namenode.name.dir.main.nn3=ROOT/nn3 dfs.ha.fencing.methods=shell(/bin/true)
      dfs.ha.automatic-failover.enabled=true dfs.namenode.shared.edits.dir=qjournal://a:8485/main
      dfs.namenode.datanode.registration.unsafe.allow-address-override=true dfs.datanode.registered.hostname=pod
      dfs.datanode.registered.port=31000 dfs.datanode.synconclose=true dfs.datanode.sync.behind.writes=true
      dfs.namenode.handler.count=50 dfs.datanode.handler.count=50 dfs.namenode.replication.max-streams=4
      dfs.namenode.replication.max-streams-hard-limit=8 dfs.datanode.max.transfer.threads=8192 io.file.buffer.size=131072`,
    withoutEffect: `dfs.datanode.registered.hostname dfs.datanode.registered.port
      dfs.namenode.datanode.registration.unsafe.allow-address-override`,
  },
};

const wordsOf = (text: string): string[] => text.trim().split(/\s+/);

/** The settings for the addresses of three namenodes. */
async function freeAddresses(): Promise<string[]> {
  const keys = [1, 2, 3].flatMap((at) => ['rpc', 'http'].map((port) => `dfs.namenode.${port}-address.main.nn${at}`));
  return Promise.all(keys.map(async (key) => `${key}=127.0.0.1:${await findFreePort()}`));
}

for (const [name, { settings, withoutEffect }] of Object.entries(DISTRIBUTIONS)) {
  test(`three namenodes and a datanode run with the settings of ${name} and a second site, and name those without effect`, async (t) => {
    const root = mkdtempSync(join(tmpdir(), 'rfs-settings-'));
    const daemons: DaemonProcess[] = [];
    t.after(async () => {
      for (const daemon of daemons) await daemon.end('SIGKILL');
      rmSync(root, { recursive: true });
    });
    const common = `fs.defaultFS=hdfs://main dfs.nameservices=backup,main dfs.ha.namenodes.main=nn1,nn2,nn3 dfs.replication=1
      dfs.ha.namenodes.backup=nn1 dfs.namenode.rpc-address.backup.nn1=192.0.2.1:8020 dfs.datanode.data.dir=ROOT/data
      dfs.datanode.address=127.0.0.1:0 dfs.datanode.http.address=127.0.0.1:0 dfs.datanode.ipc.address=127.0.0.1:0
      rfs.cluster.secret-file=ROOT/secret rfs.namenode.format.wait=0`;
    const properties = [...wordsOf(`${common} ${settings}`), ...(await freeAddresses())].map((setting) => {
      const [key, value] = setting.replaceAll('ROOT', root).replaceAll('NODE', '$'.concat('{env.POD_NAME}')).split('=');
      return `<property><name>${key}</name><value>${value}</value></property>`;
    });
    writeFileSync(join(root, 'hdfs-site.xml'), `<configuration>${properties.join('')}</configuration>`);
    writeFileSync(join(root, 'exclude'), '');
    writeFileSync(join(root, 'secret'), 's'.repeat(64), { mode: 0o600 });
    for (const id of ['nn1', 'nn2', 'nn3']) {
      const words = [
        '--conf',
        root,
        ...(name === 'Stackable' ? [] : ['--id', id]),
        ...(id === 'nn1' ? ['--bootstrap'] : []),
      ];
      daemons.push(new NamenodeProcess(words, { POD_NAME: id }));
    }
    daemons.push(new DaemonProcess('datanode', ['--conf', root]));
    await until('the datanode has registered with all', () => {
      for (const { isGone, log } of daemons) assert.ok(!isGone, log);
      return daemons.at(-1)?.log.match(/registered with a namenode/g)?.length === 3;
    });

    const fs = (...words: string[]) => runRfs(['fs', '-conf', join(root, 'hdfs-site.xml'), ...words]);
    const put = await fs('-put', join(root, 'secret'), '/file');
    assert.equal(put.code, 0, put.err);
    assert.equal((await fs('-cat', '/file')).out, 's'.repeat(64));
    const warnings = daemons
      .flatMap(({ log }) => log.split('\n'))
      .filter((line) => /settings without effect|unknown setting/.test(line));
    const named = warnings.map((line) => JSON.parse(line)).flatMap((line) => line.settings ?? line.setting);
    assert.deepEqual([...new Set(named)].sort(), wordsOf(withoutEffect));
  });
}
