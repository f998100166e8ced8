import { definePlantedBugTests } from './planted-bugs.suite.js';

// Each change of the code gives a seed another run, so the search may be many times as long as it usually is.
definePlantedBugTests(({ variant }) => variant?.real !== true && variant?.starts === undefined, 200);
definePlantedBugTests(({ variant }) => variant?.real === true, 500);
