import { createHash } from 'node:crypto';
import { open, rename, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { unlessAbsent } from '@rfs/base/disk';
import { FailureError } from '@rfs/base/failure';
import { openImage } from '@rfs/client/http';
import { failure } from '@rfs/protocol/exceptions';
import { type Subcommand, show } from './subcommand.js';

const OWNER_ONLY = 0o600;

export const fetchImage: Subcommand = {
  usage: '-fetchImage <local directory>',
  help: 'Saves the current namespace as an Apache HDFS fsimage, which "hdfs oiv" can read. For a backup, use "rfs backup FILE".',
  arity: [1, 1],
  async run([wanted = ''], admin, terminal, json) {
    const place = admin.localPath(wanted);
    const isDirectory = (await unlessAbsent(stat(place), undefined))?.isDirectory() === true;
    const { name, md5, bytes } = await openImage(admin.web);
    if (!/^fsimage_\d+$/.test(name)) throw new FailureError(failure('IOException', 'The response is not an fsimage'));
    const path = isDirectory ? join(place, name) : place;
    const unfinished = `${path}.part`;
    const file = await open(unfinished, 'w', OWNER_ONLY);
    try {
      const hash = createHash('md5');
      for await (const piece of bytes) {
        hash.update(piece);
        await file.appendFile(piece);
      }
      if (hash.digest('hex') !== md5)
        throw new FailureError(failure('IOException', 'The image was corrupted in transit'));
      await rename(unfinished, path);
    } finally {
      await file.close();
      await rm(unfinished, { force: true });
    }
    return show(terminal, json, { path }, '');
  },
};
