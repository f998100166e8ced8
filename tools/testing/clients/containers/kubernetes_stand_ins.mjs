// Two stand-ins of kubernetes.sh, which run beside its control plane: a relay to the API server, and a provisioner of volumes.
import { mkdirSync, readFileSync, rmSync } from 'node:fs';
import { Agent, request } from 'node:https';
import { connect, createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

const [dir] = process.argv.slice(2);
const [ca, cert, key] = ['ca.crt', 'admin.crt', 'admin.key'].map((name) => readFileSync(`${dir}/pki/${name}`));
const agent = new Agent({ ca, cert, key, keepAlive: true });

const api = (method, path, body) =>
  new Promise((resolve, reject) => {
    const options = {
      host: '127.0.0.1',
      port: 6443,
      agent,
      method,
      path,
      headers: { 'content-type': 'application/json' },
    };
    const call = request(options, (answer) =>
      answer
        .toArray()
        .then((parts) => JSON.parse(Buffer.concat(parts)))
        .then(resolve, reject),
    );
    call.on('error', reject).end(body && JSON.stringify(body));
  });

// The way from the machine to the API server.
createServer({ allowHalfOpen: true, noDelay: true }, (outer) => {
  const inner = connect({ host: '127.0.0.1', port: 6443, allowHalfOpen: true, noDelay: true });
  outer.on('error', () => inner.destroy()).pipe(inner);
  inner.on('error', () => outer.destroy()).pipe(outer);
}).listen({ fd: 9 });

/** Makes a volume for each claim whose pod has a node, and deletes those whose claim is gone. */
async function provision() {
  for (const { metadata, spec } of (await api('GET', '/api/v1/persistentvolumeclaims')).items ?? []) {
    const node = metadata.annotations?.['volume.kubernetes.io/selected-node'];
    if (spec.volumeName || !node) continue;
    const path = `${dir}/volumes/${metadata.namespace}_${metadata.name}_${metadata.uid.slice(0, 8)}`;
    mkdirSync(path, { recursive: true });
    mkdirSync(`${path}/lost+found`, { recursive: true, mode: 0o700 });
    const where = spec.storageClassName === 'local' ? { operator: 'In', values: [node] } : { operator: 'Exists' };
    await api('POST', '/api/v1/persistentvolumes', {
      metadata: { name: `pvc-${metadata.uid}` },
      spec: {
        capacity: spec.resources.requests,
        accessModes: spec.accessModes,
        storageClassName: spec.storageClassName,
        claimRef: { namespace: metadata.namespace, name: metadata.name, uid: metadata.uid },
        local: { path },
        nodeAffinity: {
          required: { nodeSelectorTerms: [{ matchExpressions: [{ key: 'kubernetes.io/hostname', ...where }] }] },
        },
      },
    });
  }
  for (const { metadata, spec, status } of (await api('GET', '/api/v1/persistentvolumes')).items ?? []) {
    if (status.phase !== 'Released' || !spec.local?.path.startsWith(`${dir}/volumes/`)) continue;
    rmSync(spec.local.path, { recursive: true, force: true });
    await api('DELETE', `/api/v1/persistentvolumes/${metadata.name}`);
  }
}
for (;;) {
  await provision().catch((error) => console.error(error.message));
  await sleep(1000);
}
