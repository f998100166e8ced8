import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import protobuf from 'protobufjs';

/** A directory of .proto files, and the directory for its generated codecs. */
export interface ProtoDirectory {
  readonly protoDirectory: string;
  readonly outDirectory: string;
  /** The name by which other packages import these messages. */
  readonly importName: string;
}

export interface ProtoFile {
  readonly name: string;
  readonly home: ProtoDirectory;
  readonly types: protobuf.Type[];
  readonly enums: protobuf.Enum[];
  readonly services: protobuf.Service[];
}

export interface ProtoModel {
  readonly files: ProtoFile[];
  /** The file that declares a type or an enum. */
  readonly fileOf: Map<protobuf.ReflectionObject, ProtoFile>;
}

/** Parses the .proto files of all packages together and resolves the references between them. */
export function loadModel(packages: readonly ProtoDirectory[]): ProtoModel {
  const files: ProtoFile[] = [];
  const fileOf = new Map<protobuf.ReflectionObject, ProtoFile>();
  const root = new protobuf.Root();
  // The messages that options.proto extends. protobufjs has the messages of descriptor.proto only in a separate module.
  for (const name of ['FieldOptions', 'MessageOptions']) {
    const extended = new protobuf.Type(name);
    extended.extensions = [[1000, 536870911]];
    root.define('google.protobuf').add(extended);
  }
  for (const home of packages) {
    for (const entry of readdirSync(home.protoDirectory).sort()) {
      if (!entry.endsWith('.proto')) continue;
      const before = new Set(allObjects(root));
      protobuf.parse(readFileSync(join(home.protoDirectory, entry), 'utf8'), root, { keepCase: true });
      const file: ProtoFile = { name: basename(entry, '.proto'), home, types: [], enums: [], services: [] };
      for (const object of allObjects(root)) {
        if (before.has(object)) continue;
        if (object instanceof protobuf.Type) file.types.push(object);
        else if (object instanceof protobuf.Enum) file.enums.push(object);
        else if (object instanceof protobuf.Service) file.services.push(object);
        fileOf.set(object, file);
      }
      files.push(file);
    }
  }
  root.resolveAll();
  return { files, fileOf };
}

/** The name in TypeScript. The names of nested declarations are joined by an underscore. */
export function typeScriptNameOf(object: protobuf.ReflectionObject): string {
  const parent = object.parent;
  return parent instanceof protobuf.Type ? `${typeScriptNameOf(parent)}_${object.name}` : object.name;
}

function allObjects(namespace: protobuf.NamespaceBase): protobuf.ReflectionObject[] {
  const found: protobuf.ReflectionObject[] = [];
  for (const object of namespace.nestedArray) {
    found.push(object);
    if (object instanceof protobuf.Namespace) for (const inner of allObjects(object)) found.push(inner);
  }
  return found;
}
