/** The seed of the property tests. It is fixed by default, so that a new failure comes from a change of the code. */
export const PROPERTY_TEST_SEED = Number(process.env.PROPERTY_SEED ?? 20261121);

if (!Number.isInteger(PROPERTY_TEST_SEED))
  throw new Error(`PROPERTY_SEED=${process.env.PROPERTY_SEED} is not an integer`);
