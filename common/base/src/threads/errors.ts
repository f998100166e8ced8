import { AssertionFailure } from '../assert/index.js';
import { MalformedBytes } from '../bytes/index.js';
import { ConfigError } from '../config/index.js';
import { Failure, FailureError, NewerRelease, StartRefused } from '../failure/index.js';
import { StoreCorruption } from '../store/index.js';

/** Classes by a name that both threads use. A class's own name will not do, because the bundler may change it. */
export type ErrorClassesByName = Readonly<Record<string, { readonly prototype: object }>>;

const COMMON: ErrorClassesByName = {
  ...{ Error, TypeError, RangeError, AssertionFailure, MalformedBytes, ConfigError },
  ...{ Failure, FailureError, StartRefused, NewerRelease, StoreCorruption },
};

/** An error or a Failure on its way to another thread. */
interface Encoded {
  readonly errorClass: string;
  readonly fields: Readonly<Record<string, unknown>>;
}

/** Carries errors and Failures between threads with their class and their fields. A structured clone loses both. */
export class ErrorCodec {
  private readonly classes: ErrorClassesByName;
  private readonly names: ReadonlyMap<object, string>;

  /** @param classes an error of another class arrives as the nearest listed class that it extends */
  constructor(classes: ErrorClassesByName = {}) {
    this.classes = { ...COMMON, ...classes };
    this.names = new Map(Object.entries(this.classes).map(([name, { prototype }]) => [prototype, name]));
  }

  /** Returns any other value as it is. */
  readonly encode = (value: unknown): unknown => {
    if (!(value instanceof Error || value instanceof Failure)) return value;
    let prototype = Object.getPrototypeOf(value);
    while (!this.names.has(prototype)) prototype = Object.getPrototypeOf(prototype);
    const keys = [...(value instanceof Error ? ['name', 'message'] : []), ...Object.getOwnPropertyNames(value)];
    const fields = Object.fromEntries(keys.map((key) => [key, this.encode(Reflect.get(value, key))]));
    return { errorClass: this.names.get(prototype) as string, fields } satisfies Encoded;
  };

  readonly decode = (value: unknown): unknown => {
    if (typeof value !== 'object' || value === null || !('errorClass' in value)) return value;
    const { errorClass, fields } = value as Encoded;
    const made: object = errorClass === 'Failure' ? {} : new Error();
    for (const [key, field] of Object.entries(fields)) Reflect.set(made, key, this.decode(field));
    return Object.setPrototypeOf(made, (this.classes[errorClass] ?? Error).prototype);
  };
}
