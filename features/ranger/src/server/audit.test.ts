import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PolicyEngine } from '@rfs/namenode/policy-engine';
import { compileRangerPolicies, JsonObjectReader } from '../policies/index.js';
import { RangerAuditFormatter } from './audit.js';

test('the first matching filter says whether a decision is audited, and else its policy', async () => {
  const serviceConfig = {
    'ranger.plugin.audit.exclude.users': 'robot',
    'ranger.plugin.audit.filters':
      "[{'accessResult': 'DENIED', 'isAudited': true}, {'actions': ['listStatus'], 'isAudited': false}, " +
      "{'users': ['hbase'], 'resources': {'path': {'values': ['/hbase'], 'isRecursive': true}}, 'isAudited': false}]",
  };
  const policyItems = [{ groups: ['public'], accesses: [{ type: 'read' }] }];
  const policies = [{ isAuditEnabled: false, resources: { path: { values: ['/quiet'] } }, policyItems }];
  const settings = {
    clusterName: '',
    clusterType: '',
    isStrict: false,
    fallsBack: true,
    utcOffsetMs: 0,
    superUsers: [],
    superGroups: [],
  };
  const read = async () => new JsonObjectReader({ serviceName: 'lake', policies, serviceConfig }, 'policies');
  const engine = new PolicyEngine(await compileRangerPolicies(read, { ...settings, rangerGroups: 'none' }));
  const audit = new RangerAuditFormatter({ hostName: 'nn1', clusterName: '', id: 'x' });
  const lineOf = (user: string, operation: string, path: string, allowed = true) => {
    const request = { user, groups: [], address: '', timeMs: 0, path, owner: '', isFile: true, access: 4 };
    return audit.lineOf(engine, operation, { request, resource: path, allowed, verdict: engine.decide(request) });
  };
  assert.match(
    lineOf('hbase', 'open', '/a') ?? '',
    /"repo":"lake","reqUser":"hbase","evtTime":"1970-01-01 00:00:00.000"/,
  );
  assert.match(lineOf('hbase', 'listStatus', '/hbase/a', false) ?? '', /"result":0/);
  assert.equal(lineOf('hbase', 'open', '/hbase/a'), undefined);
  assert.equal(lineOf('alice', 'listStatus', '/a'), undefined);
  assert.equal(lineOf('alice', 'open', '/quiet'), undefined);
  assert.equal(lineOf('robot', 'open', '/a', false), undefined);
});
