import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import protobuf from 'protobufjs';

const DIRECTORY = join(dirname(fileURLToPath(import.meta.url)), '../../proto');
/** The messages that options.proto extends. */
const EXTENDED = ['FieldOptions', 'MessageOptions'];

let known: protobuf.Root | undefined;

/** All .proto files of this package, as protobufjs reads them. */
export function loadProtoSchema(): protobuf.Root {
  if (known !== undefined) return known;
  const root = new protobuf.Root();
  for (const name of EXTENDED) {
    const extended = new protobuf.Type(name);
    extended.extensions = [[1000, 536870911]];
    root.define('google.protobuf').add(extended);
  }
  for (const name of readdirSync(DIRECTORY).sort()) {
    if (name.endsWith('.proto')) protobuf.parse(readFileSync(join(DIRECTORY, name), 'utf8'), root, { keepCase: true });
  }
  root.resolveAll();
  known = root;
  return root;
}
