#!/usr/bin/env node
// npm links this file when it installs the package, before anything is built. It only starts the built program.
// It is a CommonJS file because Node.js reads the number of threads when the first thread starts, and loading ES
// modules starts threads. Each disk of a datanode gets some threads of its own, so that a disk that hangs does not
// block the others.
const { subscribe, unsubscribe } = require('node:diagnostics_channel');
const {
  accessSync,
  constants,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} = require('node:fs');
const { createRequire } = require('node:module');
const { availableParallelism } = require('node:os');
const { join } = require('node:path');
const { pathToFileURL } = require('node:url');
const { Script } = require('node:vm');
const { crc32 } = require('node:zlib');

const BUNDLE = join(__dirname, '../dist/bundle');
// Nobody but the owner of the package can write there.
const COMPILED = join(__dirname, '../dist/compiled');

const CHECKSUM_BYTES = 4;

const [major, minor] = process.versions.node.split('.').map(Number);
// npm only warns about `engines`. Node.js 26.0 does not report the unit of a disk's capacity.
if (major < 26 || (major === 26 && minor < 1)) {
  process.stderr.write(`rfs does not run on Node.js ${process.versions.node}. Install version 26.1 or newer.\n`);
  process.exit(1);
}

try {
  process.cwd();
} catch ({ code }) {
  process.stderr.write(`rfs: the working directory cannot be read (${code}). Change to another directory.\n`);
  process.exit(1);
}

let commandAt = 2;
while (['--config', '--loglevel'].includes(process.argv[commandAt])) commandAt += 2;
const command = (process.argv[commandAt] ?? '').toLowerCase();
if (command === 'datanode') process.env.UV_THREADPOOL_SIZE ??= availableParallelism() > 2 ? '512' : '128';
// A name directory that hangs holds up to five threads. Metrics, logins and the lookup of host names need free ones.
if (command === 'namenode' || command === 'journalnode') process.env.UV_THREADPOOL_SIZE ??= '32';
// The reports look up the names of many datanodes at once.
if (command === 'dfsadmin' && process.argv.some((word) => /^-(report|printTopology)$/.test(word)))
  process.env.UV_THREADPOOL_SIZE ??= '64';

runBundle();

/**
 * Runs the bundle with the compiled code that an earlier start of the same command has kept
 * (docs/contributing/libraries.md#build-and-tooling).
 */
function runBundle() {
  const path = join(BUNDLE, 'rfs.cjs');
  const bytes = readFileSync(path);
  const name = [process.version, process.arch, crc32(bytes).toString(16), command.replace(/\W/g, '')].join('-');
  const file = join(COMPILED, name);
  // Other characters than ASCII are only in comments.
  const source = bytes.latin1Slice();
  const cachedData = readCompiled(file);
  const script = new Script(source, { filename: path, cachedData });
  // A help text needs only a small part of the code.
  const asksForHelp = process.argv.some((word) => /^--?help$/.test(word));
  if (!asksForHelp && (cachedData === undefined || script.cachedDataRejected)) keepCompiled(script, file);
  script.runInThisContext()(createRequire(path), pathToFileURL(path).href);
}

/** V8 does not check the code itself. With damaged code, the process would crash at every start. */
function readCompiled(file) {
  let bytes;
  try {
    bytes = readFileSync(file);
  } catch {
    // This is the first start, or the file belongs to a user who lets nobody else read it.
    return undefined;
  }
  const code = bytes.subarray(0, -CHECKSUM_BYTES);
  return code.length > 0 && crc32(code) === bytes.readUInt32LE(code.length) ? code : undefined;
}

/** Writes the code of all functions that have run until a daemon has started, or until a command has ended. */
function keepCompiled(script, file) {
  const keep = () => {
    unsubscribe('rfs.started', keep);
    process.off('exit', keep);
    if (process.exitCode) return;
    try {
      // The owner could not remove the files of another user, such as root.
      if (statSync(BUNDLE).uid !== process.getuid()) return;
      // Others must not write here, whatever this user's umask allows: they could run code as this user.
      mkdirSync(COMPILED, { recursive: true, mode: 0o755 });
      accessSync(COMPILED, constants.W_OK);
      const code = script.createCachedData();
      const checksum = Buffer.alloc(CHECKSUM_BYTES);
      checksum.writeUInt32LE(crc32(code));
      // Others may read the file at the same time.
      const part = `${file}.${process.pid}`;
      try {
        writeFileSync(part, Buffer.concat([code, checksum]), { mode: 0o644 });
        renameSync(part, file);
      } finally {
        // On a full disk, a part of the file may be left.
        rmSync(part, { force: true });
      }
    } catch {
      // The package belongs to another user, or the disk is full. Then each start takes a bit longer.
    }
  };
  subscribe('rfs.started', keep);
  // Offline commands such as `namenode -format` run little of the daemon's code.
  if (command !== 'namenode') process.on('exit', keep);
}
