import { replaceStdoutAndStderr } from '@rfs/cli/terminal';

// Importing this file replaces the outputs, before other imports load libraries that use them.
replaceStdoutAndStderr();
