import { LosslessNumber } from 'lossless-json';
import { invalidRequestRefusal } from '../errors.js';

const OPERATORS = ['==', '!=', '<', '<=', '>', '>=', 'in', 'not in'] as const;
export type FilterOperator = (typeof OPERATORS)[number];
export type FilterLiteral = string | LosslessNumber | boolean;

/** One condition for a column, as in the filters of pandas and pyarrow: `["year", "==", 2024]`. */
export interface FilterCondition {
  readonly column: string;
  readonly operator: FilterOperator;
  /** For `in` and `not in`, all the values; otherwise one. */
  readonly values: readonly FilterLiteral[];
}

/** The maximum number of conditions in a client's filter. */
const MAX_CONDITIONS = 100;

/** Reads `[[column, operator, value], ...]`. A row must meet all conditions. */
export function parseFilter(value: unknown): readonly FilterCondition[] {
  if (value === undefined) return [];
  if (!Array.isArray(value) || value.length > MAX_CONDITIONS) throw wrong();
  return value.map((each: unknown) => {
    if (!Array.isArray(each) || each.length !== 3) throw wrong();
    const [column, given, against] = each as unknown[];
    const operator = given === '=' ? '==' : OPERATORS.find((known) => known === given);
    if (typeof column !== 'string' || operator === undefined) throw wrong();
    const isList = operator === 'in' || operator === 'not in';
    if (isList !== Array.isArray(against)) throw wrong();
    const values = isList ? (against as unknown[]) : [against];
    if (!values.every(isLiteral)) throw wrong();
    return { column, operator, values };
  });
}

/** The condition in the form that `parseFilter` reads. */
export function serializeFilter(filter: readonly FilterCondition[]): unknown[] {
  return filter.map(({ column, operator, values }) => [
    column,
    operator,
    operator === 'in' || operator === 'not in' ? values : values[0],
  ]);
}

function isLiteral(value: unknown): value is FilterLiteral {
  return typeof value === 'string' || value instanceof LosslessNumber || typeof value === 'boolean';
}

function wrong(): Error {
  return invalidRequestRefusal(
    `"filter" must be a list of conditions [column, operator, value]. The operators are ${OPERATORS.join(', ')}`,
  );
}
