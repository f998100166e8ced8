import type { FsCommandInfo, FsShellCommand } from '../framework/command.js';
import type { FsShellContext } from '../framework/shell.js';
import { GetFaclCommand, getfaclCommandInfo, SetFaclCommand, setfaclCommandInfo } from './acl.js';
import { CatCommand, ChecksumCommand, catCommandInfo, checksumCommandInfo } from './cat.js';
import {
  AppendToFileCommand,
  appendToFileCommandInfo,
  CpCommand,
  copyFromLocalCommandInfo,
  copyToLocalCommandInfo,
  cpCommandInfo,
  fsGetCommandInfo,
  GetCommand,
  GetMergeCommand,
  getmergeCommandInfo,
  PutCommand,
  putCommandInfo,
} from './copy.js';
import { CountCommand, countCommandInfo } from './count.js';
import { DfCommand, DuCommand, DusCommand, dfCommandInfo, duCommandInfo, dusCommandInfo } from './disk-usage.js';
import { FindCommand, fsFindCommandInfo } from './find.js';
import { HeadCommand, headCommandInfo, TailCommand, tailCommandInfo } from './head-tail.js';
import { LsCommand, LsrCommand, lsCommandInfo, lsrCommandInfo } from './ls.js';
import { MkdirCommand, mkdirCommandInfo } from './mkdir.js';
import {
  MoveFromLocalCommand,
  MoveToLocalCommand,
  MvCommand,
  moveFromLocalCommandInfo,
  moveToLocalCommandInfo,
  mvCommandInfo,
} from './mv.js';
import {
  ChgrpCommand,
  ChmodCommand,
  ChownCommand,
  chgrpCommandInfo,
  chmodCommandInfo,
  chownCommandInfo,
} from './permissions.js';
import {
  ExpungeCommand,
  expungeCommandInfo,
  RmCommand,
  RmdirCommand,
  RmrCommand,
  rmCommandInfo,
  rmdirCommandInfo,
  rmrCommandInfo,
} from './rm.js';
import {
  ConcatCommand,
  concatCommandInfo,
  SetRepCommand,
  setrepCommandInfo,
  TruncateCommand,
  truncateCommandInfo,
} from './setrep-truncate-concat.js';
import {
  CreateSnapshotCommand,
  createSnapshotCommandInfo,
  DeleteSnapshotCommand,
  deleteSnapshotCommandInfo,
  RenameSnapshotCommand,
  renameSnapshotCommandInfo,
} from './snapshots.js';
import { StatCommand, statCommandInfo } from './stat.js';
import { FsTestCommand, fsTestCommandInfo } from './test.js';
import { TextCommand, textCommandInfo } from './text.js';
import { TouchCommand, TouchzCommand, touchCommandInfo, touchzCommandInfo } from './touch.js';
import { UndeleteCommand, undeleteCommandInfo } from './undelete.js';
import { GetFattrCommand, getfattrCommandInfo, SetFattrCommand, setfattrCommandInfo } from './xattr.js';

type CommandClass = new (shell: FsShellContext, name: string) => FsShellCommand;

export interface FsShellCommandEntry {
  readonly info: FsCommandInfo;
  readonly make: CommandClass;
}

const LIST: readonly (readonly [FsCommandInfo, CommandClass])[] = [
  [appendToFileCommandInfo, AppendToFileCommand],
  [catCommandInfo, CatCommand],
  [checksumCommandInfo, ChecksumCommand],
  [chgrpCommandInfo, ChgrpCommand],
  [chmodCommandInfo, ChmodCommand],
  [chownCommandInfo, ChownCommand],
  [concatCommandInfo, ConcatCommand],
  [copyFromLocalCommandInfo, PutCommand],
  [copyToLocalCommandInfo, GetCommand],
  [countCommandInfo, CountCommand],
  [cpCommandInfo, CpCommand],
  [createSnapshotCommandInfo, CreateSnapshotCommand],
  [deleteSnapshotCommandInfo, DeleteSnapshotCommand],
  [dfCommandInfo, DfCommand],
  [duCommandInfo, DuCommand],
  [dusCommandInfo, DusCommand],
  [expungeCommandInfo, ExpungeCommand],
  [undeleteCommandInfo, UndeleteCommand],
  [fsFindCommandInfo, FindCommand],
  [fsGetCommandInfo, GetCommand],
  [getfaclCommandInfo, GetFaclCommand],
  [getfattrCommandInfo, GetFattrCommand],
  [getmergeCommandInfo, GetMergeCommand],
  [headCommandInfo, HeadCommand],
  [lsCommandInfo, LsCommand],
  [lsrCommandInfo, LsrCommand],
  [mkdirCommandInfo, MkdirCommand],
  [moveFromLocalCommandInfo, MoveFromLocalCommand],
  [moveToLocalCommandInfo, MoveToLocalCommand],
  [mvCommandInfo, MvCommand],
  [putCommandInfo, PutCommand],
  [renameSnapshotCommandInfo, RenameSnapshotCommand],
  [rmCommandInfo, RmCommand],
  [rmdirCommandInfo, RmdirCommand],
  [rmrCommandInfo, RmrCommand],
  [setfaclCommandInfo, SetFaclCommand],
  [setfattrCommandInfo, SetFattrCommand],
  [setrepCommandInfo, SetRepCommand],
  [statCommandInfo, StatCommand],
  [tailCommandInfo, TailCommand],
  [fsTestCommandInfo, FsTestCommand],
  [textCommandInfo, TextCommand],
  [touchCommandInfo, TouchCommand],
  [touchzCommandInfo, TouchzCommand],
  [truncateCommandInfo, TruncateCommand],
];

/** All commands of the shell by name, in the order of the help text. */
export const fsShellCommands: ReadonlyMap<string, FsShellCommandEntry> = new Map(
  LIST.map(([info, make]) => [info.name, { info, make }]),
);

/** The commands that support --json. */
export const FS_COMMANDS_WITH_JSON: ReadonlySet<string> = new Set(['ls', 'lsr', 'stat', 'du', 'dus', 'count', 'df']);
