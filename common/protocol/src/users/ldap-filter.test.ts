import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkFilter, standardFilter } from './ldap-filter.js';

test('filters that Java accepts become standard ones, and values cannot change them', () => {
  for (const [filter, standard] of [
    ['uid={0}', '(uid=a\\2a\\29 b)'],
    ['(& (objectClass=user)\n  (! (cn= x )) (uid={0}) )', '(&(objectClass=user)(!(cn= x ))(uid=a\\2a\\29 b))'],
    ['(memberOf=cn=analysts (EU),dc=test)', '(memberOf=cn=analysts \\28EU\\29,dc=test)'],
    ['(cn=wow (!))', '(cn=wow \\28!\\29)'],
    ['(|(cn=\\(\\*\\\\*)(cn=\\28\\{0}))', '(|(cn=\\28\\2a\\5c*)(cn=\\28{0}))'],
  ] as const) {
    assert.equal(standardFilter(filter, ['a*) b']), standard);
    checkFilter(standard);
  }
});

test('only complete filters are valid', () => {
  checkFilter('(&(member:1.2.840.113556.1.4.1941:=cn=a)(:dn:2.5.13.5:=b)(uidNumber>=5)(cn;lang-de=*))');
  for (const filter of ['(&(a=b)', '(a=b)(c=d)', '(a=b))', '(!(a=b)(c=d))', '(&)', '(a b=c)', '(ab)', '(a=\\2)'])
    assert.throws(() => checkFilter(filter), /not a valid LDAP filter/, filter);
});

test('a placeholder without a value is refused', () => {
  assert.throws(() => standardFilter('(uid={1})', ['alice']), /\{1\} has no value/);
  assert.throws(() => standardFilter('(uid={user})', ['alice']), /\{user\} has no value/);
});
