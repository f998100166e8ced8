/**
 * The built-in S3 key with which a gateway serves requests that have no signature. Its user has no groups and no special
 * rights, so modes, ACLs and policies apply as to any other user. No request may be signed with this key.
 */
export const ANONYMOUS_S3_KEY = { accessKeyId: 'ANONYMOUS00000000000', user: 's3-anonymous' } as const;
