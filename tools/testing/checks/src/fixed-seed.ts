import fc from 'fast-check';

/**
 * `npm test` loads this before each test file. Property tests then use the same values every time, so a new failure
 * comes from the change and not from new random values. `PROPERTY_SEED=N npm test` uses other values. `node --test
 * FILE` does not load this and uses new values each time.
 */
fc.configureGlobal({ seed: Number(process.env.PROPERTY_SEED ?? 20261121) });
