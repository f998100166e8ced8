/** A number that Java stores as float or double and therefore prints in its own format. Integers do not need this. */
export class JavaFormattedNumber {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

/**
 * The float nearest to `value`, as Float.toString prints it: with the fewest digits that are read back as the same
 * float.
 */
export function javaFloat(value: number): JavaFormattedNumber {
  const float = Math.fround(value);
  for (let digits = 1; digits <= 9; digits++) {
    const exponential = float.toExponential(digits - 1);
    if (Math.fround(Number(exponential)) === float) return new JavaFormattedNumber(layOut(float, exponential));
  }
  return new JavaFormattedNumber(layOut(float, float.toExponential()));
}

/** The number as Double.toString prints it. */
export function javaDouble(value: number): JavaFormattedNumber {
  return new JavaFormattedNumber(layOut(value, value.toExponential()));
}

/**
 * Java writes 1.0E7 for numbers from ten million, 1.0E-4 for those below a thousandth, and at least one digit after the
 * point.
 */
function layOut(value: number, exponential: string): string {
  if (!Number.isFinite(value)) return Number.isNaN(value) ? 'NaN' : `${value < 0 ? '-' : ''}Infinity`;
  const [mantissa, exponent] = exponential.split('e') as [string, string];
  const size = Math.abs(value);
  if (size !== 0 && (size < 1e-3 || size >= 1e7)) {
    return `${mantissa.includes('.') ? mantissa : `${mantissa}.0`}E${Number(exponent)}`;
  }
  const plain = String(Number(exponential));
  return plain.includes('.') ? plain : `${plain}.0`;
}
