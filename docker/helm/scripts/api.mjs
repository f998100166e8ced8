// Reads objects of the Kubernetes API with the service account of the pod.
import { readFileSync } from 'node:fs';

const { API = 'https://kubernetes.default.svc', NAMESPACE } = process.env;
const { TOKEN_FILE = '/var/run/secrets/kubernetes.io/serviceaccount/token' } = process.env;
const TIMEOUT_MS = 10_000;

/** Returns the object at a path. The error for a refusal has the HTTP `status`. */
export async function get(path) {
  const headers = { authorization: `Bearer ${readFileSync(TOKEN_FILE, 'utf8').trim()}` };
  const response = await fetch(API + path, { headers, signal: AbortSignal.timeout(TIMEOUT_MS) });
  if (response.ok) return response.json();
  throw Object.assign(new Error(`${path}: ${response.status} ${await response.text()}`), { status: response.status });
}

/** The pods of one component of rfs in this namespace. */
export async function podsOf(component) {
  const selector = encodeURIComponent(`app.kubernetes.io/name=rfs,app.kubernetes.io/component=${component}`);
  return (await get(`/api/v1/namespaces/${NAMESPACE}/pods?labelSelector=${selector}`)).items;
}
