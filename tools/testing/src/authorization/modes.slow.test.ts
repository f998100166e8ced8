import { describeMatrix } from './matrix.fixture.js';

for (const nameservices of [1, 2]) describeMatrix('modes', nameservices);
