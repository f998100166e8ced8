import { readFileSync } from 'node:fs';
import { type ErasureCodingPolicy, withEcPolicyName } from '@rfs/protocol/erasure-coding';
import { XMLParser, XMLValidator } from 'fast-xml-parser';
import { VerbArgumentError } from '../dfsadmin/verbs.js';

type Fields = Readonly<Record<string, string | undefined>>;

interface PolicyFile {
  readonly layoutversion?: string;
  readonly schemas?: { readonly schema?: readonly Fields[] };
  readonly policies?: { readonly policy?: readonly Fields[] };
}

const parser = new XMLParser({
  ignoreAttributes: false,
  attributeNamePrefix: '',
  parseTagValue: false,
  isArray: (_name, path) => ['configuration.schemas.schema', 'configuration.policies.policy'].includes(String(path)),
});

/** The policies in a file like Hadoop's user_ec_policies.xml, without ids (ECPolicyLoader). Throws Mistake. */
export function readEcPolicyFile(path: string): ErasureCodingPolicy[] {
  const bad = (why: string): VerbArgumentError =>
    new VerbArgumentError(`Bad EC policy configuration file ${path}: ${why}`, 2);
  let text: string;
  try {
    text = readFileSync(path, 'utf8');
  } catch (error) {
    throw bad((error as Error).message);
  }
  const valid = XMLValidator.validate(text);
  if (valid !== true) throw bad(`line ${valid.err.line}: ${valid.err.msg}`);
  const { layoutversion, schemas, policies } = (parser.parse(text).configuration ?? {}) as PolicyFile;
  if (layoutversion !== '1') throw bad('<configuration> must have <layoutversion>1</layoutversion>');
  const count = (tag: string, value: string | undefined): number => {
    if (!/^\d{1,9}$/.test(value ?? '')) throw bad(`<${tag}> must be an integer`);
    return Number(value);
  };
  return (policies?.policy ?? []).map(({ schema: id, cellsize }) => {
    const schema = schemas?.schema?.find((candidate) => candidate.id === id);
    if (typeof schema?.codec !== 'string') throw bad(`no <schema id="${id}"> has a <codec>`);
    const units = { dataUnits: count('k', schema.k), parityUnits: count('m', schema.m) };
    return withEcPolicyName({ id: NO_ID, codec: schema.codec, ...units, cellSizeBytes: count('cellsize', cellsize) });
  });
}

/** Java's byte -1, which its clients send. */
const NO_ID = 255;
