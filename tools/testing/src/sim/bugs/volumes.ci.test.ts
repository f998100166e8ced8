import { definePlantedBugTests } from './planted-bugs.suite.js';

definePlantedBugTests(({ variant }) => variant?.starts !== undefined, 5);
