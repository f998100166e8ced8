import { describeAuthorizationMatrix } from './matrix.fixture.js';

for (const nameservices of [1, 2]) describeAuthorizationMatrix('policies without the fallback', nameservices);
