import { createHash } from 'node:crypto';
import { open, rename, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { catchFileNotFound } from '@rfs/base/disk';
import { fetchFsImage } from '@rfs/client/http';
import { refusalError } from '@rfs/protocol/exceptions';
import { type DfsAdminSubcommand, printJsonOrText } from './subcommand.js';

const OWNER_ONLY = 0o600;

export const fetchImageSubcommand: DfsAdminSubcommand = {
  usage: '-fetchImage <local directory>',
  help: 'Saves the current namespace as an Apache HDFS fsimage, which "hdfs oiv" can read. For a backup, use "rfs backup FILE".',
  arity: [1, 1],
  async run([wanted = ''], admin, terminal, json) {
    const place = admin.localPath(wanted);
    const isDirectory = (await catchFileNotFound(stat(place), undefined))?.isDirectory() === true;
    const { name, md5, bytes } = await fetchFsImage(admin.web);
    if (!/^fsimage_\d+$/.test(name)) throw refusalError('IOException', 'The response is not an fsimage');
    const path = isDirectory ? join(place, name) : place;
    const unfinished = `${path}.part`;
    const file = await open(unfinished, 'w', OWNER_ONLY);
    try {
      const hash = createHash('md5');
      for await (const chunk of bytes) {
        hash.update(chunk);
        await file.appendFile(chunk);
      }
      if (hash.digest('hex') !== md5) throw refusalError('IOException', 'The image was corrupted in transit');
      await rename(unfinished, path);
    } finally {
      await file.close();
      await rm(unfinished, { force: true });
    }
    return printJsonOrText(terminal, json, { path }, '');
  },
};
