import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';

const NAMES = ['chromium', 'chromium-browser', 'google-chrome'];
const directories = (process.env.PATH ?? '').split(delimiter);
const places = directories.flatMap((directory) => NAMES.map((name) => join(directory, name)));

/** Where Chromium is: what CHROMIUM says, or the first on PATH; undefined where there is none. */
export const chromiumPath = (process.env.CHROMIUM === undefined ? places : [process.env.CHROMIUM]).find(existsSync);
